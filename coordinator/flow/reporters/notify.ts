/** Tells a reporter's owner that a warning about its server has opened or cleared. */
import type { Destination } from '../../core/alerting/inputs.ts'
import { Recipients } from '../../core/alerting/recipients.ts'
import type { ServerWarningKind } from '../../core/warnings/kinds.ts'
import { alertOf, nextStep, sendsWarnings } from '../../core/warnings/notify.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readMaintenanceOf } from '../../store/monitors/maintenance.ts'
import { policiesInUse, type ReviewedReporter } from '../../store/reporters/reviews.ts'
import { readWarned, readWarnedOperators } from '../../store/warnings/notifications.ts'
import { readPeople } from '../alerting/people.ts'
import type { Transaction } from '../context.ts'
import { notifyOnce } from '../notifications/notify-once.ts'
import { operatorsOf } from '../notifications/write-notifications.ts'

type Recipient = Destination & { owner_id: string | null }

/** `warning` must be stored as given. */
export async function notifyOwner(
  tx: Transaction,
  reporter: ReviewedReporter,
  warning: Warning<ServerWarningKind>,
): Promise<'waits' | 'done'> {
  const { id, name, customer_id, customer_name, now_ms } = reporter
  if (nextStep(warning, null, now_ms).action === 'nothing') return 'done'
  const { action } = nextStep(warning, await maintenanceOf(tx.sql, reporter), now_ms)
  if (action === 'wait') return 'waits'
  const opens = action === 'send_opening'
  const recipients = await (opens ? recipientsOf(tx, reporter) : warnedOf(tx, reporter, warning.id))
  // An opening waits for its first recipient. A clearing is claimed even if it goes to nobody.
  if (opens && recipients.length === 0) return 'waits'
  const alert = alertOf(warning, { reporter_id: id, name }, { now_ms, mail_arrives: false })
  const customer = { id: customer_id ?? '', name: customer_name ?? '' }
  const byOwner = Map.groupBy(action === 'skip_clearing' ? [] : recipients, ({ owner_id }) => owner_id)
  const notices = [...byOwner].map(([owner_id, to]) => ({
    owner_id,
    notice: owner_id === customer_id ? alert : { ...alert, customer },
    to,
  }))
  await notifyOnce(tx, { type: alert.type, subject_id: warning.id }, notices)
  return 'done'
}

/** Only a window for the whole customer applies, because no window names a reporter. */
async function maintenanceOf(sql: Sql, { id, customer_id, now_ms }: ReviewedReporter) {
  if (customer_id === null) return null
  return (await readMaintenanceOf(sql, [{ customer_id, id, now_ms }]))({ customer_id, id })
}

/** Like the operator's other notices, these are not worth a call. */
const operators = (tx: Transaction): Recipient[] =>
  operatorsOf(tx).flatMap((one) => (one.channel === 'voice' ? [] : { ...one, owner_id: null }))

async function recipientsOf(tx: Transaction, { customer_id, now_ms }: ReviewedReporter) {
  if (customer_id === null) return operators(tx)
  const recipients: Recipient[] = []
  const byOwner = Map.groupBy(await policiesInUse(tx.sql, customer_id), (policy) => policy.customer_id)
  for (const [owner_id, policies] of byOwner) {
    const people = new Recipients({ ...(await readPeople(tx.sql, owner_id, policies)), now_ms })
    for (const policy of policies)
      for (const method of people.first(policy))
        if (sendsWarnings(policy.warnings, method.channel)) recipients.push({ ...method, owner_id })
  }
  return recipients
}

async function warnedOf(
  tx: Transaction,
  { customer_id }: ReviewedReporter,
  id: string,
): Promise<Recipient[]> {
  if (customer_id !== null) return await readWarned(tx.sql, { customer_id, id })
  const warned = await readWarnedOperators(tx.sql, id)
  return operators(tx).filter(({ address }) => warned.has(address))
}
