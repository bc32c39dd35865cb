/** Opens and clears the warnings about one due reporter's server, and sends them. */
import { minuteMs } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { teamId } from '../../core/access/team.ts'
import { Recipients } from '../../core/alerting/recipients.ts'
import { sendsWarnings } from '../../core/warnings/notify.ts'
import { reconcile } from '../../core/warnings/reconcile.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readMaintenanceOf } from '../../store/monitors/maintenance.ts'
import {
  claimDueReporters,
  policiesInUse,
  type ReviewedReporter,
  reportersToReview,
  scheduleReporterReview,
} from '../../store/reporters/reviews.ts'
import { announceWarnings, warningsToReview } from '../../store/warnings/warnings.ts'
import { readPeople } from '../alerting/people.ts'
import type { Transaction } from '../context.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'
import { applyReview } from './apply.ts'
import { type Audience, operatorRecipients, type Recipient } from './audience.ts'
import type { Subject } from './send.ts'

/** Each report asks for a review at once. This one notices silence, and sends what had to wait. */
const reviewMs = minuteMs

export const reporterQueue = (): Queue<ReviewedReporter> => ({
  rows: reportersToReview,
  title: 'Review of server reports',
  claim: claimDueReporters,
  keyOf: ({ id }) => id,
  handle: oneByOne(review),
})

async function review(tx: Transaction, reporter: ReviewedReporter): Promise<void> {
  const { sql, runtime } = tx
  const { id, name, customer_id, customer_name, now_ms } = reporter
  const known = (await warningsToReview(sql, 'reporter', [id])).get(id) ?? []
  const warnings =
    reporter.state === null ? known : reconcile('reporter', known, reporter, () => uuidv7(runtime))
  const subject: Subject = {
    type: 'reporter',
    id,
    name,
    owner_id: customer_id ?? teamId,
    customer: customer_id === null ? undefined : { id: customer_id, name: customer_name ?? '' },
    situation: { now_ms, mail_arrives: false },
    audienceOf: () => audienceOf(tx, reporter),
  }
  const { changed, waits } = await applyReview(tx, { subject, known, warnings })
  await announceWarnings(sql, changed)
  await scheduleReporterReview(sql, id, reporter.state !== null || waits.length > 0 ? reviewMs : null)
}

function audienceOf(tx: Transaction, { id, customer_id, now_ms }: ReviewedReporter): Audience {
  if (customer_id === null) return { asked: 'until_sent', toWarn: async () => operatorRecipients(tx) }
  return {
    asked: 'until_sent',
    toWarn: () => recipientsOf(tx.sql, customer_id, now_ms),
    // Only a window for the whole customer applies, because no window names a reporter.
    maintenance: async () =>
      (await readMaintenanceOf(tx.sql, [{ customer_id, id, now_ms }]))({ customer_id, id }),
  }
}

async function recipientsOf(sql: Sql, customerId: string, now_ms: number): Promise<Recipient[]> {
  const recipients: Recipient[] = []
  const byOwner = Map.groupBy(await policiesInUse(sql, customerId), (policy) => policy.customer_id)
  for (const [owner_id, policies] of byOwner) {
    const people = new Recipients({ ...(await readPeople(sql, owner_id, policies)), now_ms })
    for (const policy of policies)
      for (const method of people.first(policy))
        if (sendsWarnings(policy.warnings, method.channel)) recipients.push({ ...method, owner_id })
  }
  return recipients
}
