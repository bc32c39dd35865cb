/** Notifies that a warning has opened or cleared, or passes an escalating one to the alerting engine. */

import { minuteMs } from '../../../common/durations.ts'
import { Recipients } from '../../core/alerting/recipients.ts'
import type { WarningAlert } from '../../core/notifications/alert.ts'
import { kindOf } from '../../core/warnings/kinds.ts'
import { alertOf, isSevere, nextStep, sendsWarnings } from '../../core/warnings/notify.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { openWarningEscalation } from '../../store/alerting/reviews.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { ReviewedMonitor, ReviewedPolicy } from '../../store/warnings/evidence.ts'
import { isSentForOtherMonitor, readWarned } from '../../store/warnings/notifications.ts'
import {
  isOpenForOtherMonitor,
  isServerSentByPolicy,
  readWarnedAddresses,
  type ServerWarning,
} from '../../store/warnings/same-server.ts'
import { readPeople } from '../alerting/people.ts'
import type { DatabaseContext } from '../context.ts'
import { writeNotices } from '../notifications/write-notifications.ts'

/** The changes to the warning, and when to review it again if a notification has to wait. */
type Sent = Partial<Pick<Warning, 'notified' | 'escalates'>> & { wait_ms?: number | undefined }

const serverRecheckMs = 5 * minuteMs

export async function notifyOf(
  context: DatabaseContext,
  sql: Sql,
  monitor: ReviewedMonitor,
  warning: Warning,
): Promise<Sent> {
  const { policy } = monitor
  if (!policy?.escalate_warnings || !isSevere(warning))
    return { escalates: false, ...(await sendOnce(context, sql, monitor, warning)) }
  if (await isSentElsewhere(sql, monitor, policy, warning)) return { escalates: true }
  const shared = asServerWarning(monitor, warning)
  if (shared && !warning.notified && (await isServerSentByPolicy(sql, shared, policy.id)))
    return { escalates: true }
  await openWarningEscalation(sql, { ...monitor, id: warning.id }, policy.customer_id)
  return { escalates: true, notified: warning.notified || warning.muted_ms === null }
}

/** `ownerId`: the customer or the team that the recipients belong to. */
function alertFor(monitor: ReviewedMonitor, warning: Warning, ownerId: string): WarningAlert {
  const { customer_id: id, customer_name: name, evidence, now_ms } = monitor
  const alert = alertOf(warning, monitor, evidence ?? { now_ms, mail_arrives: false })
  return ownerId === id ? alert : { ...alert, customer: { id, name } }
}

async function sendOnce(
  context: DatabaseContext,
  sql: Sql,
  monitor: ReviewedMonitor,
  warning: Warning,
): Promise<Sent> {
  const { customer_id, now_ms } = monitor
  const step = nextStep(warning, monitor.maintenance, now_ms)
  if (step.action === 'nothing') return {}
  if (step.action === 'wait') return { wait_ms: step.until_ms }
  // The notification stood for the whole server. Cleared now, it would be sent again for the next monitor.
  const shared = asServerWarning(monitor, warning)
  if (shared && warning.close_reason === 'cleared' && (await isOpenForOtherMonitor(sql, shared)))
    return { wait_ms: now_ms + serverRecheckMs }
  if (step.action === 'skip_clearing') return { notified: false }
  const opens = step.action === 'send_opening'
  const recipients = opens
    ? await recipientsOf(sql, monitor, warning)
    : await readWarned(sql, { customer_id, id: warning.id })
  if (recipients.length === 0) return { notified: false }
  const tx = { ...context, sql }
  for (const [ownerId, theirs] of Map.groupBy(recipients, ({ owner_id }) => owner_id))
    await writeNotices(tx, ownerId, alertFor(monitor, warning, ownerId), theirs)
  return { notified: opens }
}

async function recipientsOf(sql: Sql, monitor: ReviewedMonitor, warning: Warning) {
  const { policy } = monitor
  if (policy === null) return []
  const chosen = new Recipients({
    ...(await readPeople(sql, policy.customer_id, [policy])),
    now_ms: monitor.now_ms,
  })
    .first(policy)
    .filter(({ channel }) => sendsWarnings(policy.warnings, channel))
    .map((recipient) => ({ ...recipient, owner_id: policy.customer_id }))
  if (chosen.length === 0 || (await isSentElsewhere(sql, monitor, policy, warning))) return []
  const shared = asServerWarning(monitor, warning)
  if (shared === null) return chosen
  const warned = await readWarnedAddresses(sql, shared)
  return chosen.filter(({ address }) => !warned.has(address))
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
