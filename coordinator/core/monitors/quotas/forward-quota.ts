/** Whether the forwards of all customers together exceed what the forward mailbox may receive. */
import type { Excess } from './monitor-quota.ts'
import { type Quota, quotasOf } from './providers.ts'
import { count, dayS, fittingPeriodS, interval } from './volume.ts'

/** `per_round`: the messages that one test from each location of each monitor brings. */
export type ForwardLoad = { quota: Quota; per_day: number; per_round: number }

export const forwardQuotasOf = (mailbox: { address: string; host: string } | null): Quota[] =>
  mailbox === null
    ? []
    : quotasOf({ address: mailbox.address, hosts: [mailbox.host] }).filter(
        ({ direction }) => direction === 'received',
      )

/** The suggested interval is for the `added` monitor if any, or else for all of them. */
export function forwardExcess(
  load: ForwardLoad | null,
  added?: { period_s: number; vantages: number },
): Excess | undefined {
  const more = added === undefined ? 0 : (dayS * added.vantages) / added.period_s
  if (load === null || load.per_day + more <= load.quota.per_day) return undefined
  const { quota, per_day, per_round } = load
  const period_s = added
    ? fittingPeriodS(quota, added.period_s, more, per_day)
    : fittingPeriodS(quota, dayS, per_round, 0)
  const demand = `${added ? 'would have' : 'has'} to receive ${count(per_day + more)} a day`
  const remedy =
    period_s === null
      ? 'It needs a provider with a higher limit, or longer intervals for the other forwards.'
      : `An interval of ${interval(period_s)} or longer${added ? '' : ' for each forward'} fits.`
  return { quota, period_s, text: `${quota.rule}, but the forward mailbox ${demand}. ${remedy}` }
}
