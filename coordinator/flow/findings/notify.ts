/** Sends the opening, the next step or the clearing of a finding, in the transaction that stores it. */
import type { WarningAlert } from '../../core/alerts/alert.ts'
import { stepAfterTaking } from '../../core/escalation.ts'
import { escalates, nextTurn } from '../../core/findings/escalate.ts'
import type { Finding } from '../../core/findings/finding.ts'
import { kindOf } from '../../core/findings/kinds.ts'
import { alertOf, nextStep, sendsWarnings } from '../../core/findings/notify.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { ReviewedMonitor, ReviewedPolicy } from '../../store/findings/evidence.ts'
import { isSentForOtherMonitor, readWarned } from '../../store/findings/notifications.ts'
import { transactionOn } from '../../store/flow-store.ts'
import { firstRecipients, recipientsOfStep } from '../alerts/step-recipients.ts'
import { writeNotices } from '../alerts/write-pages.ts'
import type { DatabaseContext } from '../context.ts'

/** What changes in the finding, and when to look again if a notification has to wait. */
type Sent = Partial<Pick<Finding, 'notified' | 'escalation'>> & { wait_ms?: number | undefined }

export async function notifyOf(
  context: DatabaseContext,
  sql: Sql,
  monitor: ReviewedMonitor,
  finding: Finding,
): Promise<Sent> {
  const { policy } = monitor
  if (policy !== null && escalates(finding, policy))
    return await escalate(context, sql, monitor, policy, finding)
  // A closed one keeps its place in the steps, because it may be flapping.
  const escalation = finding.closed_ms === null ? null : finding.escalation
  return { escalation, ...(await sendOnce(context, sql, monitor, finding)) }
}

/** `ownerId`: the customer or the team that the recipients belong to. */
function alertFor(monitor: ReviewedMonitor, finding: Finding, ownerId: string): WarningAlert {
  const { customer_id: id, customer_name: name, evidence, now_ms } = monitor
  const alert = alertOf(finding, monitor, evidence ?? { now_ms, mail_arrives: false })
  return ownerId === id ? alert : { ...alert, customer: { id, name } }
}

async function sendOnce(
  context: DatabaseContext,
  sql: Sql,
  monitor: ReviewedMonitor,
  finding: Finding,
): Promise<Sent> {
  const { customer_id, now_ms } = monitor
  const step = nextStep(finding, monitor.maintenance, now_ms)
  if (step.action === 'nothing') return {}
  if (step.action === 'wait') return { wait_ms: step.until_ms }
  if (step.action === 'skip_clearing') return { notified: false }
  const opens = step.action === 'send_opening'
  const recipients = opens
    ? await recipientsOf(sql, monitor, finding)
    : await readWarned(sql, { customer_id, id: finding.id })
  if (recipients.length === 0) return { notified: false }
  const tx = { ...context, ...transactionOn(sql) }
  for (const [ownerId, theirs] of Map.groupBy(recipients, ({ owner_id }) => owner_id))
    await writeNotices(tx, ownerId, alertFor(monitor, finding, ownerId), theirs)
  return { notified: opens }
}

async function recipientsOf(sql: Sql, monitor: ReviewedMonitor, finding: Finding) {
  const { policy } = monitor
  if (policy === null) return []
  const chosen = (await firstRecipients(transactionOn(sql), policy.customer_id, policy))
    .filter(({ channel }) => sendsWarnings(policy.warnings, channel))
    .map((recipient) => ({ ...recipient, owner_id: policy.customer_id }))
  return chosen.length > 0 && (await isSentElsewhere(sql, monitor, policy, finding)) ? [] : chosen
}

const isSentElsewhere = async (
  sql: Sql,
  { customer_id, monitor_id }: ReviewedMonitor,
  policy: ReviewedPolicy,
  finding: Finding,
): Promise<boolean> =>
  kindOf(finding.kind).spansMonitors === true &&
  !finding.notified &&
  (await isSentForOtherMonitor(sql, { ...finding, customer_id, monitor_id }, policy.id))

async function escalate(
  context: DatabaseContext,
  sql: Sql,
  monitor: ReviewedMonitor,
  policy: ReviewedPolicy,
  finding: Finding,
): Promise<Sent> {
  const { customer_id: ownerId } = policy
  const tx = { ...context, ...transactionOn(sql) }
  const { take, next, wait_ms } = nextTurn(finding, policy, monitor.maintenance, monitor.now_ms)
  if (take === null) return { escalation: { next }, wait_ms }
  if (await isSentElsewhere(sql, monitor, policy, finding)) return { escalation: { next } }
  const recipients = await recipientsOfStep(tx, ownerId, policy.steps[take.step])
  const alert = { ...alertFor(monitor, finding, ownerId), escalates: true as const }
  await writeNotices(tx, ownerId, alert, recipients, take)
  const following = stepAfterTaking(policy, take, recipients, monitor.now_ms)
  const notified = finding.notified || recipients.length > 0
  return { escalation: { next: following }, wait_ms: following?.due_ms, notified }
}
