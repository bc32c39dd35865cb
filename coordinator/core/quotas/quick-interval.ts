/** The interval of the preset Quick: the shortest at which everything that shares a limit stays within it. */

import { arrivalOf } from '../../../common/monitor-types/kinds.ts'
import type { ForwardLoad } from './forward-quota.ts'
import type { MailboxUse } from './monitor-quota.ts'
import { type LoadedProbe, probeLimits } from './probe-quota.ts'
import { accountKey, type Quota, quotasOf } from './providers.ts'
import { capOf, type RelayLoad } from './relay-cap.ts'
import { dayS, fittingPeriodS, reachesReturnAddress, trafficOf } from './volume.ts'

export const quickPeriodMinS = 300
/** A longer interval would not be what users expect from Quick. */
const quickPeriodMaxS = 3600
/** From this many locations on, tests are close enough together at the usual interval. */
export const quickLocationsEnough = 3

/** A monitor that gets the preset. `use.period_s`: its usual interval. */
export type Candidate = { customer_id: string; use: MailboxUse; is_relayed: boolean }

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

/** One interval per candidate, in order. If none fits, the usual one is kept and a warning says so. */
export function quickPeriodsS(candidates: readonly Candidate[], existing: ExistingLoad): number[] {
  const isFixed = ({ use }: Candidate) => use.vantages >= quickLocationsEnough
  const fixed = candidates.filter(isFixed)
  const free = candidates.filter((one) => !isFixed(one))
  const fittingS = ({ quota, perRound, later, ...limit }: Limit) =>
    fittingPeriodS(
      quota,
      dayS,
      sum(free, perRound) + later,
      limit.fixed + sum(fixed, (one) => (perRound(one) * dayS) / one.use.period_s),
    )
  return candidates.map((candidate) => {
    if (isFixed(candidate)) return candidate.use.period_s
    const limits = limitsOf(candidate, candidates, existing).filter(({ perRound }) => perRound(candidate) > 0)
    const periodS = Math.max(
      quickPeriodMinS,
      ...limits.map((limit) => fittingS(limit) ?? Number.POSITIVE_INFINITY),
    )
    return periodS > quickPeriodMaxS ? candidate.use.period_s : periodS
  })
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
