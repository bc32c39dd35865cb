/** The interval of the preset Quick: the shortest at which everything that shares a limit stays within it. */

import { arrivalOf } from '../../../../common/monitor-types/kinds.ts'
import type { ForwardLoad } from './forward-quota.ts'
import type { MailboxUse } from './monitor-quota.ts'
import { type LoadedProbe, probeLimits } from './probe-quota.ts'
import { accountKey, type Quota, quotasOf } from './providers.ts'
import { capOf, type RelayLoad } from './relay-cap.ts'
import { dayS, fittingPeriodS, reachesReturnAddress, trafficOf } from './volume.ts'

/** Quick starts a test at least this often. */
const quickGapS = 300
/** A longer interval would not be what users expect from Quick. */
const quickPeriodMaxS = 3600
/** With fewer locations, each tests every five minutes. */
const takingTurnsMin = 3

type Locations = Pick<MailboxUse, 'vantages' | 'period_s'>

/**
 * Quick's interval without sending limits. `period_s`: the usual one. `able`: the probes that can run the
 * monitor. A location that no probe fills leaves a gap in the timetable.
 */
export function quickPeriodS({ vantages, period_s }: Locations, able: number): number {
  if (vantages < takingTurnsMin) return quickGapS
  const vacant = able === 0 ? 0 : Math.max(0, vantages - able)
  return Math.min(period_s, Math.floor((quickGapS * vantages) / (vacant + 1)))
}

/** A monitor that gets the preset. `use.period_s`: its usual interval. `able`: as above. */
export type Candidate = { customer_id: string; use: MailboxUse; is_relayed: boolean; able: number }

export type ExistingLoad = {
  others: readonly Pick<Candidate, 'customer_id' | 'use'>[]
  probes: readonly LoadedProbe[]
  relay_loads: readonly RelayLoad[]
  forward_load?: ForwardLoad | null
  /** Round trips that will get the preset after these, and how many of them are the same customer's. */
  later: { all: number; of_customer: number }
}

/** `perRound`: the messages that one test from each location adds. `fixed`: the other messages per day. */
type Limit = { quota: Quota; fixed: number; perRound: (candidate: Candidate) => number; later: number }

/**
 * One interval per candidate, in order. If none fits, the usual one is kept and a warning says so. Monitors
 * with few locations depend most on their interval, so they choose first, and the others share what is left.
 */
export function quickPeriodsS(candidates: readonly Candidate[], existing: ExistingLoad): number[] {
  const chosen = new Map(candidates.map((one) => [one, one.use.period_s]))
  for (const hasFew of [true, false]) {
    const choosing = candidates.filter(({ use }) => use.vantages < takingTurnsMin === hasFew)
    const settled = [...chosen].filter(([one]) => !choosing.includes(one))
    const fittingS = ({ quota, perRound, later, fixed }: Limit) =>
      fittingPeriodS(
        quota,
        dayS,
        sum(choosing, perRound) + later,
        fixed + sum(settled, ([one, periodS]) => (perRound(one) * dayS) / periodS),
      ) ?? Number.POSITIVE_INFINITY
    for (const candidate of choosing) {
      const { use, able } = candidate
      const limits = limitsOf(candidate, candidates, existing).filter(
        ({ perRound }) => perRound(candidate) > 0,
      )
      const periodS = Math.max(quickPeriodS(use, able), ...limits.map(fittingS))
      if (periodS <= (hasFew ? quickPeriodMaxS : use.period_s)) chosen.set(candidate, periodS)
    }
  }
  return [...chosen.values()]
}

const sum = <T>(items: readonly T[], of: (item: T) => number): number =>
  items.reduce((total, item) => total + of(item), 0)

function limitsOf(own: Candidate, candidates: readonly Candidate[], existing: ExistingLoad): Limit[] {
  const { probes, relay_loads, forward_load, later } = existing
  const key = accountKey(own.use.address)
  const shares = ({ customer_id, use }: ExistingLoad['others'][number]) =>
    customer_id === own.customer_id && accountKey(use.address) === key
  const others = existing.others.filter(shares)
  const together = candidates.filter(shares)
  const hosts = [...others, ...together].flatMap(({ use }) => use.hosts)
  const ofMailbox = quotasOf({ ...own.use, hosts }).map((quota): Limit => {
    const traffic = (use: MailboxUse) => trafficOf(use, quota.direction)
    return {
      quota,
      fixed:
        sum(others, ({ use }) => traffic(use).scheduled) +
        sum([...others, ...together], ({ use }) => traffic(use).hourly),
      perRound: (one) => (together.includes(one) ? traffic({ ...one.use, period_s: dayS }).scheduled : 0),
      later: 0,
    }
  })
  // Any probe may get the monitor, now or as a replacement.
  const ofProbes = probes.flatMap(probeLimits).map(
    ({ part, quota, per_day }): Limit => ({
      quota,
      fixed: per_day,
      perRound: ({ is_relayed, use }) => Number(part === 'relay' ? is_relayed : reachesReturnAddress(use)),
      later: later.all,
    }),
  )
  const ofRelays = relay_loads
    .filter(({ customer }) => customer.id === own.customer_id)
    .map(
      (load): Limit => ({
        quota: capOf(load),
        fixed: load.per_day,
        perRound: ({ customer_id, is_relayed }) => Number(is_relayed && customer_id === own.customer_id),
        later: later.of_customer,
      }),
    )
  const ofForwards = (forward_load ? [forward_load] : []).map(
    ({ quota, per_day }): Limit => ({
      quota,
      fixed: per_day,
      perRound: ({ use }) => (arrivalOf(use.kind) === 'forward_mailbox' ? use.vantages : 0),
      later: 0,
    }),
  )
  return [...ofMailbox, ...ofProbes, ...ofRelays, ...ofForwards]
}
