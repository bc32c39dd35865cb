/** Records a destination's failures, and reports one that has died through another destination. */
import type { Sent } from '../../channels/channel.ts'
import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import { teamId } from '../../core/access/team.ts'
import type { DestinationAlert } from '../../core/notifications/alert.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import { healthAfter, mayBeAccountProblem } from '../../core/notifications/destination-health.ts'
import { chooseFallbacks } from '../../core/notifications/fallbacks.ts'
import {
  claimReport,
  countFailure,
  markFailing,
  wasReportedToOperator,
} from '../../store/notifications/destination-failures.ts'
import {
  contactNameOf,
  type DestinationKey,
  disableDestination,
  listFallbacks,
} from '../../store/notifications/destinations.ts'
import type { Transaction } from '../context.ts'
import { operatorsOf, writeNotices } from './write-notifications.ts'

type Failure = Pick<Sent, 'outcome' | 'said'> & {
  channel: ChannelKind
  isMonthlyTest: boolean
  isUndelivered?: true
}

export async function recordFailure(tx: Transaction, key: DestinationKey, failure: Failure): Promise<void> {
  const { sql } = tx
  const { outcome, said: reason, channel, isMonthlyTest } = failure
  if (outcome === 'gone') {
    if (await disableDestination(sql, key, reason))
      await report(tx, key, { type: 'destination_disabled', channel, reason }, false)
    return
  }
  const failures = await countFailure(sql, key, channel, failure.isUndelivered ?? false)
  const isRejected = outcome === 'refused'
  const { isFailing, needsReport } = healthAfter(failures, { isRejected, isMonthlyTest })
  if (isFailing) await markFailing(sql, key, reason)
  if (!needsReport || failures.is_reported || !(await claimReport(sql, key))) return
  const mayBeAccount = mayBeAccountProblem(channel, isRejected)
  await report(tx, key, { type: 'destination_failing', channel, reason }, mayBeAccount)
}

async function report(
  tx: Transaction,
  key: DestinationKey,
  problem: Omit<DestinationAlert, 'owner' | 'address'>,
  mayBeAccount: boolean,
): Promise<void> {
  const { sql } = tx
  const { customer_id, address } = key
  const isOperators = operatorsOf(tx).some((one) => one.address === address)
  const owner = customer_id === null && isOperators ? 'the operator' : await contactNameOf(sql, key)
  // It has been removed meanwhile.
  if (owner === null) return
  tx.logger.warn({ customer: customer_id, address, ...problem }, 'a destination does not work')
  const alert = { ...problem, owner, address }
  const unusable = [...channelsWithoutAccount(tx.settings), ...(mayBeAccount ? [problem.channel] : [])]
  const methods = customer_id === null ? [] : await listFallbacks(sql, key)
  const others = chooseFallbacks(methods.filter(({ channel }) => !unusable.includes(channel)))
  await writeNotices(tx, customer_id, alert, others)
  if (others.length > 0 && !mayBeAccount) return
  const isOwn = customer_id === null || (customer_id === teamId && others.length === 0)
  if (!isOwn && (await wasReportedToOperator(sql, problem.channel))) return
  const covered = [address, ...others.map((other) => other.address)]
  const operators = operatorsOf(tx).filter(
    (one) => !covered.includes(one.address) && !unusable.includes(one.channel),
  )
  await writeNotices(tx, customer_id, alert, operators)
}
