/** Notifies that a warning has opened or cleared, or passes an escalating one to the alerting engine. */

import { minuteMs } from '../../../common/durations.ts'
import type { Destination } from '../../core/alerting/inputs.ts'
import { Recipients } from '../../core/alerting/recipients.ts'
import type { WarningAlert } from '../../core/notifications/alert.ts'
import { kindOf } from '../../core/warnings/kinds.ts'
import { alertOf, nextStep, sendsWarnings } from '../../core/warnings/notify.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { openWarningEscalation } from '../../store/alerting/reviews.ts'
import type { Sql } from '../../store/db/connection.ts'
import { claimNotice } from '../../store/notifications/notice-keys.ts'
import type { ReviewedMonitor, ReviewedPolicy } from '../../store/warnings/evidence.ts'
import { isSentForOtherMonitor, readWarned } from '../../store/warnings/notifications.ts'
import {
  isOpenForOtherMonitor,
  isServerSentByPolicy,
  readWarnedAddresses,
  type ServerWarning,
} from '../../store/warnings/same-server.ts'
import { readPeople } from '../alerting/people.ts'
import type { Transaction } from '../context.ts'
import { notifyOnce } from '../notifications/notify-once.ts'

/** `is_changed`: the warning's `notified` has changed. `wait_ms`: when to try a notification that waits. */
type Sent = { is_changed?: boolean; wait_ms?: number }
type Recipient = Destination & { owner_id: string }

const serverRecheckMs = 5 * minuteMs

/** `warning` must be stored as given. */
export function notifyOf(tx: Transaction, monitor: ReviewedMonitor, warning: Warning): Promise<Sent> {
  const { policy } = monitor
  return policy !== null && warning.escalates
    ? escalate(tx.sql, monitor, policy, warning)
    : sendIfDue(tx, monitor, warning)
}

async function escalate(
  sql: Sql,
  monitor: ReviewedMonitor,
  policy: ReviewedPolicy,
  warning: Warning,
): Promise<Sent> {
  if (await isSentElsewhere(sql, monitor, policy, warning)) return {}
  const shared = asServerWarning(monitor, warning)
  if (shared && !warning.notified && (await isServerSentByPolicy(sql, shared, policy.id))) return {}
  await openWarningEscalation(sql, { ...monitor, id: warning.id }, policy.customer_id)
  if (warning.notified || warning.muted_ms !== null) return {}
  // The engine sends the opening. The clearing is sent from here, to those whom the engine has reached.
  return { is_changed: await claimNotice(sql, { type: 'warning', subject_id: warning.id }) }
}

/** `ownerId`: the customer or the team that the recipients belong to. */
function alertFor(monitor: ReviewedMonitor, warning: Warning, ownerId: string): WarningAlert {
  const { customer_id: id, customer_name: name, evidence, now_ms } = monitor
  const alert = alertOf(warning, monitor, evidence ?? { now_ms, mail_arrives: false })
  return ownerId === id ? alert : { ...alert, customer: { id, name } }
}

async function sendIfDue(tx: Transaction, monitor: ReviewedMonitor, warning: Warning): Promise<Sent> {
  const { sql } = tx
  const { customer_id, now_ms } = monitor
  const step = nextStep(warning, monitor.maintenance, now_ms)
  if (step.action === 'nothing') return {}
  if (step.action === 'wait') return { wait_ms: step.until_ms }
  // The notification stood for the whole server. Cleared now, it would be sent again for the next monitor.
  const shared = asServerWarning(monitor, warning)
  if (shared && warning.close_reason === 'cleared' && (await isOpenForOtherMonitor(sql, shared)))
    return { wait_ms: now_ms + serverRecheckMs }
  if (step.action === 'send_opening') {
    const recipients = await recipientsOf(sql, monitor, warning)
    return recipients.length === 0 ? {} : await send(tx, monitor, warning, recipients)
  }
  // A clearing is claimed even if it goes to nobody, so that the warning no longer counts as notified.
  const warned = step.action === 'skip_clearing' ? [] : await readWarned(sql, { customer_id, id: warning.id })
  return await send(tx, monitor, warning, warned)
}

async function send(
  tx: Transaction,
  monitor: ReviewedMonitor,
  warning: Warning,
  recipients: Recipient[],
): Promise<Sent> {
  const notices = [...Map.groupBy(recipients, ({ owner_id }) => owner_id)].map(([owner_id, to]) => ({
    owner_id,
    notice: alertFor(monitor, warning, owner_id),
    to,
  }))
  const type = warning.closed_ms === null ? 'warning' : 'warning_cleared'
  return { is_changed: await notifyOnce(tx, { type, subject_id: warning.id }, notices) }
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
