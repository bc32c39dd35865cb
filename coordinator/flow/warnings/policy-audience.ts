/** A monitor's warnings go to the first step of its policy, once for each server or domain. */

import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import { Recipients } from '../../core/alerting/recipients.ts'
import { kindOf } from '../../core/warnings/kinds.ts'
import { escalatesBy, fallbackPhones, isSentBy } from '../../core/warnings/notify.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { openEscalation } from '../../store/alerting/reviews.ts'
import type { Sql } from '../../store/db/connection.ts'
import { smsLeftForWarnings } from '../../store/notifications/sms-allowance.ts'
import type { ReviewedMonitor, ReviewedPolicy } from '../../store/warnings/evidence.ts'
import { isInSummary } from '../../store/warnings/gathered.ts'
import { isOtherEscalating, isSentForOtherMonitor } from '../../store/warnings/notifications.ts'
import {
  isOpenForOtherMonitor,
  isServerSentByPolicy,
  lockSharedWarnings,
  readWarnedAddresses,
  type ServerWarning,
} from '../../store/warnings/same-server.ts'
import { setNotified } from '../../store/warnings/warnings.ts'
import { readPeople } from '../alerting/people.ts'
import type { Transaction } from '../context.ts'
import type { Audience } from './audience.ts'
import type { Sent } from './send.ts'

export const policyAudience = (tx: Transaction, monitor: ReviewedMonitor, warning: Warning): Audience => ({
  asked: 'until_sent',
  toWarn: () => recipientsOf(tx, monitor, warning),
  maintenance: async () => monitor.maintenance,
  // The notification stood for the whole server. Cleared now, it would be sent again for the next monitor.
  async holdsEnd() {
    const shared = asServerWarning(monitor, warning)
    return (
      shared !== null && warning.close_reason === 'cleared' && (await isOpenForOtherMonitor(tx.sql, shared))
    )
  },
})

/** Of summarized warnings that open together, only the first does. The others are sent as a summary. */
export async function shouldEscalate(sql: Sql, monitor: ReviewedMonitor, warning: Warning): Promise<boolean> {
  const { policy } = monitor
  if (policy === null || !escalatesBy(policy, warning)) return false
  if (warning.escalates || !kindOf(warning.kind).isSummarized) return true
  // The summary's end is also its end, so nothing would close an escalation of its own.
  if (await isInSummary(sql, warning.id)) return false
  await lockSharedWarnings(sql)
  const shared = asServerWarning(monitor, warning)
  // Its server needs no second message, and `escalate` holds it back.
  if (shared && !warning.notified && (await isServerSentByPolicy(sql, shared, policy.id))) return true
  return !(await isOtherEscalating(sql, warning, policy))
}

/** The engine sends the opening. The sender sends the end, to those whom the engine has reached. */
export async function escalate(
  sql: Sql,
  monitor: ReviewedMonitor,
  policy: ReviewedPolicy,
  warning: Warning,
): Promise<Sent> {
  if (await isSentElsewhere(sql, monitor, policy, warning)) return {}
  const shared = asServerWarning(monitor, warning)
  if (shared && !warning.notified && (await isServerSentByPolicy(sql, shared, policy.id))) return {}
  await openEscalation(sql, { ...monitor, id: warning.id }, policy.customer_id)
  if (warning.notified || warning.muted_ms !== null) return {}
  await setNotified(sql, warning.id, true)
  return { is_changed: true }
}

async function recipientsOf({ sql, settings }: Transaction, monitor: ReviewedMonitor, warning: Warning) {
  const { policy, now_ms } = monitor
  if (policy === null) return []
  const owner_id = policy.customer_id
  const first = new Recipients({ ...(await readPeople(sql, owner_id, [policy])), now_ms })
    .first(policy)
    .map((recipient) => ({ ...recipient, owner_id }))
  const chosen = first.filter(({ channel }) => isSentBy(policy, warning, channel))
  const phones = fallbackPhones(policy, warning, { first, chosen }, channelsWithoutAccount(settings))
  if (chosen.length + phones.length === 0 || (await isSentElsewhere(sql, monitor, policy, warning))) return []
  const shared = asServerWarning(monitor, warning)
  const warned = shared === null ? new Set() : await readWarnedAddresses(sql, shared)
  const isNew = ({ address }: { address: string }) => !warned.has(address)
  if (!phones.some(isNew)) return phones.length > 0 ? [] : chosen.filter(isNew)
  // The allowance is checked once for the whole summary.
  if (kindOf(warning.kind).isSummarized)
    return phones.filter(isNew).map((phone) => ({ ...phone, needs_allowance: true as const }))
  // Without any SMS left, the warning stays unsent, and is tried again with its hourly review.
  return phones.filter(isNew).slice(0, await smsLeftForWarnings(sql, owner_id))
}

function asServerWarning({ policy }: ReviewedMonitor, { id, kind, facts }: Warning): ServerWarning | null {
  const servers = kindOf(kind).serversOf?.(facts)
  return servers && policy ? { id, kind, servers, owner_id: policy.customer_id } : null
}

const isSentElsewhere = async (
  sql: Sql,
  { customer_id, monitor_id }: ReviewedMonitor,
  policy: ReviewedPolicy,
  warning: Warning,
): Promise<boolean> =>
  kindOf(warning.kind).spansMonitors === true &&
  !warning.notified &&
  (await isSentForOtherMonitor(sql, { ...warning, customer_id, monitor_id }, policy.id))
