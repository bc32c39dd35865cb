/** Opens and clears the warnings about destinations that do not work, and sends them through others. */
import { minuteMs } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import { teamId } from '../../core/access/team.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import { chooseFallbacks, mayBeAccountProblem } from '../../core/notifications/fallbacks.ts'
import type { NamedDestination } from '../../core/warnings/evidence.ts'
import { reconcile, withoutSubject } from '../../core/warnings/reconcile.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { listFallbacks } from '../../store/notifications/destinations.ts'
import {
  claimDueDestinations,
  destinationsToReview,
  type ReviewedDestination,
  scheduleDestinationReviews,
  wasOperatorWarned,
} from '../../store/warnings/destinations.ts'
import { announceWarnings, warningsToReview } from '../../store/warnings/warnings.ts'
import type { Transaction } from '../context.ts'
import { operatorsOf } from '../notifications/operators.ts'
import type { Queue } from '../queues/queue.ts'
import { applyReview } from './apply.ts'
import type { Recipient } from './audience.ts'
import type { Subject } from './send.ts'

/** Each failure and repair asks for a review at once. This one notices a removal, and sends a held end. */
const reviewMs = minuteMs
/** The outcome of a message to one of these waits for the commit. */
const reviewsAtOnce = 20

export const destinationQueue = (): Queue<ReviewedDestination> => ({
  rows: destinationsToReview,
  title: 'Review of warnings',
  claim: (sql, selection) => claimDueDestinations(sql, selection, reviewsAtOnce),
  keyOf: ({ id }) => id,
  handle: reviewAll,
})

async function reviewAll(tx: Transaction, due: readonly ReviewedDestination[]): Promise<void> {
  const { sql } = tx
  const known = await warningsToReview(
    sql,
    'destination',
    due.map(({ id }) => id),
  )
  const followed: string[] = []
  const settled: string[] = []
  for (const state of due) {
    if (await review(tx, state, known.get(state.id) ?? [])) followed.push(state.id)
    else settled.push(state.id)
  }
  await scheduleDestinationReviews(sql, followed, reviewMs)
  await scheduleDestinationReviews(sql, settled, null)
}

/** Returns true if it needs another review. */
async function review(
  tx: Transaction,
  state: ReviewedDestination,
  known: Warning<'destination'>[],
): Promise<boolean> {
  const { id, customer_id, now_ms } = state
  const destination = named(tx, state)
  const warnings =
    destination === null
      ? withoutSubject(known, 'destination_removed', now_ms)
      : reconcile('destination', known, { ...state, destination }, () => uuidv7(tx.runtime))
  const subject: Subject = {
    type: 'destination',
    id,
    owner_id: customer_id ?? teamId,
    situation: { now_ms, mail_arrives: false },
    audienceOf: (warning) => ({
      // Otherwise the operator would hear of one more dead destination each day.
      asked: 'once',
      toWarn: async () =>
        destination === null ? [] : await fallbacksOf(tx, state, destination.channel, warning),
    }),
  }
  const { changed, waits } = await applyReview(tx, { subject, known, warnings })
  await announceWarnings(tx.sql, changed)
  return waits.length > 0 || warnings.some(({ closed_ms }) => closed_ms === null)
}

/** Null if it has been removed. */
function named(
  tx: Transaction,
  { customer_id, address, method }: ReviewedDestination,
): NamedDestination | null {
  if (customer_id !== null) return method && { ...method, address }
  const own = operatorsOf(tx).find((one) => one.address === address)
  if (own === undefined) return null
  const copied = tx.settings.contactBehind(address)
  const destination = { owner: 'the operator', contact_id: null, channel: own.channel, address }
  return copied === null ? destination : { ...destination, about_ids: [copied] }
}

/** The owner's other destinations and, if it has none or the account may be at fault, the operator's. */
async function fallbacksOf(
  tx: Transaction,
  state: ReviewedDestination,
  channel: ChannelKind,
  { kind }: Warning,
): Promise<Recipient[]> {
  const { customer_id: owner_id, address, cause } = state
  tx.logger.warn({ customer: owner_id, address, channel, type: kind }, 'a destination does not work')
  const mayBeAccount = kind === 'destination_failing' && mayBeAccountProblem(channel, cause)
  const unusable = [...channelsWithoutAccount(tx.settings), ...(mayBeAccount ? [channel] : [])]
  const methods = owner_id === null ? [] : await listFallbacks(tx.sql, state)
  const others = chooseFallbacks(methods.filter((method) => !unusable.includes(method.channel)))
  const isOwn = owner_id === null || (owner_id === teamId && others.length === 0)
  const needsOperator =
    (others.length === 0 || mayBeAccount) && (isOwn || !(await wasOperatorWarned(tx.sql, channel)))
  const covered = [address, ...others.map((other) => other.address)]
  const operators = operatorsOf(tx).filter(
    (one) => needsOperator && !covered.includes(one.address) && !unusable.includes(one.channel),
  )
  return [...others, ...operators].map((to) => ({ ...to, owner_id }))
}
