/** Whether a customer's monitors need more messages than a probe relays for one customer. */
import type { Excess } from './monitor-quota.ts'
import type { Quota } from './providers.ts'
import { count, dayS, fittingPeriodS, interval } from './volume.ts'

/** `per_day`: the scheduled messages of that customer through that probe's relay. */
export type RelayLoad = {
  probe: { id: string; name: string }
  customer: { id: string; name: string }
  per_hour: number
  per_day: number
}

export const capOf = ({ per_hour }: Pick<RelayLoad, 'per_hour'>): Quota => ({
  direction: 'sent',
  per_day: 24 * per_hour,
  rule: `A probe relays at most ${count(per_hour)} test messages an hour for one customer`,
})

/** `periodS`: the interval of the monitor being checked, which `loads` include. */
export function relayExcess(loads: readonly RelayLoad[], periodS: number): Excess | undefined {
  const own = dayS / periodS
  const othersOf = ({ per_day }: RelayLoad) => per_day - own
  const [load] = loads.toSorted((a, b) => capOf(a).per_day - a.per_day - (capOf(b).per_day - b.per_day))
  if (load === undefined || Math.floor(othersOf(load) + own) <= capOf(load).per_day) return undefined
  const quota = capOf(load)
  const period_s = fittingPeriodS(quota, periodS, own, othersOf(load))
  const remedy =
    period_s === null
      ? 'Use longer intervals for the other monitors, or have the relay cap raised.'
      : `An interval of ${interval(period_s)} or longer fits.`
  const demand = `the monitors need ${count((othersOf(load) + own) / 24)}, so some tests are skipped`
  return { quota, period_s, text: `${quota.rule}, but ${demand}. ${remedy}` }
}
