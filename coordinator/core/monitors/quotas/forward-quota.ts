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

/** The suggested interval is for all of them. */
export function forwardExcess(load: ForwardLoad | null): Excess | undefined {
  if (load === null || load.per_day <= load.quota.per_day) return undefined
  const { quota, per_day, per_round } = load
  const period_s = fittingPeriodS(quota, dayS, per_round, 0)
  const remedy =
    period_s === null
      ? 'It needs a provider with a higher limit.'
      : `An interval of ${interval(period_s)} or longer for each forward fits.`
  const demand = `has to receive ${count(per_day)} a day`
  return { quota, period_s, text: `${quota.rule}, but the forward mailbox ${demand}. ${remedy}` }
}
