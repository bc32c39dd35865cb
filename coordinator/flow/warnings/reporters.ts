/** Opens and clears the warnings about one due reporter's server, and sends them. */
import { minuteMs } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import { teamId } from '../../core/access/team.ts'
import { Recipients } from '../../core/alerting/recipients.ts'
import { fallbackPhones, sendsWarnings } from '../../core/warnings/notify.ts'
import { reconcile } from '../../core/warnings/reconcile.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { readMaintenanceOf } from '../../store/monitors/maintenance.ts'
import { smsLeftForWarnings } from '../../store/notifications/sms-allowance.ts'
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
    audienceOf: (warning) => audienceOf(tx, reporter, warning),
  }
  const { changed, waits } = await applyReview(tx, { subject, known, warnings })
  await announceWarnings(sql, changed)
  await scheduleReporterReview(sql, id, reporter.state !== null || waits.length > 0 ? reviewMs : null)
}

function audienceOf(
  tx: Transaction,
  { id, customer_id, now_ms }: ReviewedReporter,
  warning: Warning,
): Audience {
  if (customer_id === null) return { asked: 'until_sent', toWarn: async () => operatorRecipients(tx) }
  return {
    asked: 'until_sent',
    toWarn: () => recipientsOf(tx, customer_id, warning, now_ms),
    // Only a window for the whole customer applies, because no window names a reporter.
    maintenance: async () =>
      (await readMaintenanceOf(tx.sql, [{ customer_id, id, now_ms }]))({ customer_id, id }),
  }
}

async function recipientsOf(
  { sql, settings }: Transaction,
  customerId: string,
  warning: Warning,
  now_ms: number,
): Promise<Recipient[]> {
  const recipients: Recipient[] = []
  const byOwner = Map.groupBy(await policiesInUse(sql, customerId), (policy) => policy.customer_id)
  for (const [owner_id, policies] of byOwner) {
    const people = new Recipients({ ...(await readPeople(sql, owner_id, policies)), now_ms })
    // By address, because several policies may have the same phone.
    const phones = new Map<string, Recipient>()
    for (const policy of policies) {
      const first = people.first(policy).map((method) => ({ ...method, owner_id }))
      const chosen = first.filter(({ channel }) => sendsWarnings(policy.warnings, channel))
      const bySms = fallbackPhones(policy, warning, { first, chosen }, channelsWithoutAccount(settings))
      if (bySms.length === 0) recipients.push(...chosen)
      for (const phone of bySms) phones.set(phone.address, phone)
    }
    if (phones.size > 0)
      recipients.push(...[...phones.values()].slice(0, await smsLeftForWarnings(sql, owner_id)))
  }
  return recipients
}
