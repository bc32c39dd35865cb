/** Sends the opening or the clearing of a finding, in the transaction that stores it. */
import type { Finding } from '../../core/findings/finding.ts'
import { kindOf } from '../../core/findings/kinds.ts'
import { alertOf, nextStep, sendsWarnings } from '../../core/findings/notify.ts'
import { readRecipients } from '../../store/alerts/incident-steps.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { ReviewedMonitor } from '../../store/findings/evidence.ts'
import { isSentForOtherMonitor, readWarned } from '../../store/findings/notifications.ts'
import { transactionOn } from '../../store/flow-store.ts'
import { writeNotices } from '../alerts/write-pages.ts'
import type { DatabaseContext } from '../context.ts'

/** Returns the finding's new `notified`, and when to look again if a notification has to wait. */
export async function notifyOf(
  context: DatabaseContext,
  sql: Sql,
  monitor: ReviewedMonitor,
  finding: Finding,
): Promise<{ notified: boolean; wait_ms?: number }> {
  const { customer_id, now_ms } = monitor
  const step = nextStep(finding, monitor.maintenance, now_ms)
  if (step.action === 'nothing') return { notified: finding.notified }
  if (step.action === 'wait') return { notified: finding.notified, wait_ms: step.until_ms }
  if (step.action === 'skip_clearing') return { notified: false }
  const opens = step.action === 'send_opening'
  const recipients = opens
    ? await recipientsOf(sql, monitor, finding)
    : await readWarned(sql, { customer_id, id: finding.id })
  if (recipients.length === 0) return { notified: false }
  const alert = alertOf(finding, monitor, monitor.evidence ?? { now_ms, mail_arrives: false })
  await writeNotices({ ...context, ...transactionOn(sql) }, customer_id, alert, recipients)
  return { notified: opens }
}

async function recipientsOf(
  sql: Sql,
  { customer_id, monitor_id, policy }: ReviewedMonitor,
  finding: Finding,
) {
  if (policy === null) return []
  const methods = await readRecipients(sql, customer_id, policy.contact_ids)
  const chosen = methods.filter(({ channel }) => sendsWarnings(policy.warnings, channel))
  if (chosen.length === 0 || !kindOf(finding.kind).spansMonitors) return chosen
  return (await isSentForOtherMonitor(sql, { ...finding, customer_id, monitor_id }, policy.id)) ? [] : chosen
}
