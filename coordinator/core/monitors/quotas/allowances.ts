/**
 * Shares each sending limit among the monitors that use it. Intervals that a user has set take what they
 * need. The others get the shortest common interval at which all of them fit, or keep their own if longer.
 */
import { minuteMs, secondMs } from '../../../../common/durations.ts'
import { arrivalOf, monitorTypes } from '../../../../common/monitor-types/kinds.ts'
import type { MailboxUse } from './monitor-quota.ts'
import { type ProbeMail, probeQuotas } from './probe-quota.ts'
import { accountKey, type Quota, quotasOf } from './providers.ts'
import { capOf } from './relay-cap.ts'
import { dayS, quotaShare, reachesReturnAddress, trafficOf } from './volume.ts'

/** Whose limit it is. `probe_account` and `relay_cap` have a `probe_id`. */
export type Holder = {
  kind: 'mailbox' | 'probe_account' | 'relay_cap' | 'forward_mailbox'
  probe_id?: string
}

export type Sender = MailboxUse & {
  id: string
  customer_id: string
  quorum: number
  is_relayed: boolean
  /** The probes that test it, or may be about to. */
  probe_ids: readonly string[]
  /** Its interval without limits. Null if `period_s` is set. */
  wanted_period_s: number | null
  slowed_by: Holder | null
}

export type Accounts = {
  probes: readonly (ProbeMail & { id: string; per_hour: number })[]
  forward_quotas: readonly Quota[]
}

/** One sender's part in one limit. `per_round`: the messages of one test from each of its locations. */
type Claim = { sender: Sender; holder: Holder; quota: Quota; key: string; per_round: number; hourly: number }

export type Allowance = Pick<Claim, 'holder' | 'quota' | 'key'> & { claims: Claim[]; floor_s: number }

export function claimsOf(sender: Sender, { probes, forward_quotas }: Accounts): Claim[] {
  const claim = (holder: Holder, scope: string, quota: Quota, per_round = 1, hourly = 0): Claim[] => {
    const key = [holder.kind, holder.probe_id, scope, quota.direction, quota.per_day].join(' ')
    return per_round === 0 ? [] : [{ sender, holder, quota, key, per_round, hourly }]
  }
  const ofMailbox = quotasOf(sender).flatMap((quota) => {
    const { scheduled, hourly } = trafficOf({ ...sender, period_s: dayS }, quota.direction)
    return claim(
      { kind: 'mailbox' },
      `${sender.customer_id} ${accountKey(sender.address)}`,
      quota,
      scheduled,
      hourly,
    )
  })
  const ofProbes = probes
    .filter(({ id }) => sender.probe_ids.includes(id))
    .flatMap((probe) => {
      const uses = { relay: sender.is_relayed, return_mailbox: reachesReturnAddress(sender) }
      const account: Holder = { kind: 'probe_account', probe_id: probe.id }
      const cap: Holder = { kind: 'relay_cap', probe_id: probe.id }
      return [
        ...probeQuotas(probe).flatMap(({ part, quota }) => claim(account, '', quota, Number(uses[part]))),
        ...claim(cap, sender.customer_id, capOf(probe), Number(uses.relay && probe.relay !== null)),
      ]
    })
  const forwarded = arrivalOf(sender.kind) === 'forward_mailbox' ? sender.vantages : 0
  const ofForwards = forward_quotas.flatMap((quota) =>
    claim({ kind: 'forward_mailbox' }, '', quota, forwarded),
  )
  return [...ofMailbox, ...ofProbes, ...ofForwards]
}

const isSameHolder = (a: Holder | null, b: Holder | null): boolean =>
  a?.kind === b?.kind && a?.probe_id === b?.probe_id

const keyOf = ({ key }: Claim): string => key

/** The limits that `subjects` use, each with all its senders. `others` must include those. */
export function allowancesOf(
  subjects: readonly Sender[],
  others: readonly Sender[],
  accounts: Accounts,
): Allowance[] {
  const own = subjects.flatMap((sender) => claimsOf(sender, accounts))
  const keys = new Set(own.map(keyOf))
  const shared = others.flatMap((sender) => claimsOf(sender, accounts)).filter((one) => keys.has(keyOf(one)))
  return [...Map.groupBy([...own, ...shared], keyOf)].flatMap(([key, claims]) =>
    claims
      .slice(0, 1)
      .map(({ holder, quota }) => ({ key, holder, quota, claims, floor_s: floorOf(quota, claims) })),
  )
}

/** The steps are wide, so that one more monitor rarely changes the others. */
const stepsS = [
  1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 12, 15, 20, 25, 30, 40, 50, 60, 90, 120, 180, 240, 360, 480, 720, 1440,
].map((minutes) => (minutes * minuteMs) / secondMs)
const usualPeriodS = monitorTypes.roundtrip.defaults.period_s
/** What is left for derived intervals however much is taken, so that one customer cannot stop the others. */
const leastShare = 0.1

/**
 * A limit that may not apply, or that of a probe which the quorum can do without, is no reason to test less
 * often than Classic.
 */
const isBinding = ({ sender, holder, quota }: Claim): boolean =>
  !quota.is_uncertain && (holder.probe_id === undefined || sender.vantages <= sender.quorum)

/** The sender's interval under this limit alone. */
export function periodUnder(claim: Claim, floorS: number): number {
  const { wanted_period_s, period_s } = claim.sender
  if (wanted_period_s === null) return period_s
  return Math.max(wanted_period_s, isBinding(claim) ? floorS : Math.min(floorS, usualPeriodS))
}

const perDay = (claims: readonly Claim[], periodOf: (claim: Claim) => number): number =>
  claims.reduce((sum, claim) => sum + (claim.per_round * dayS) / periodOf(claim) + claim.hourly, 0)

/** The messages a day once every sender has followed. */
export const perDayUnder = ({ claims, floor_s }: Pick<Allowance, 'claims' | 'floor_s'>): number =>
  perDay(claims, (claim) => periodUnder(claim, floor_s))

/** How many more messages a day fit without slowing anybody. */
export const roomIn = ({ quota, claims }: Allowance): number =>
  quota.per_day * quotaShare - perDay(claims, ({ sender }) => sender.period_s)

function floorOf(quota: Quota, claims: Claim[]): number {
  const yielding = claims.flatMap((claim) =>
    claim.sender.wanted_period_s !== null && isBinding(claim) ? { ...claim, hourly: 0 } : [],
  )
  const fits = (floor_s: number) =>
    perDayUnder({ claims, floor_s }) <= quota.per_day * quotaShare ||
    (floor_s >= usualPeriodS && perDayUnder({ claims: yielding, floor_s }) <= quota.per_day * leastShare)
  return [0, ...stepsS].find(fits) ?? dayS
}

export type Share = { period_s: number; slowed_by: Holder | null }

/**
 * An interval stays until it could be this much shorter, so that adding and deleting a monitor moves none.
 */
const worthChanging = 1.25

/** By sender, the interval that the tightest of these limits leaves. Senders that none slows are left out. */
export function sharesOf(allowances: readonly Allowance[]): Map<string, Share> {
  const shares = new Map<string, Share>()
  for (const { holder, claims, floor_s } of allowances)
    for (const claim of claims) {
      const { id, wanted_period_s, period_s: nowS, slowed_by } = claim.sender
      const neededS = periodUnder(claim, floor_s)
      if (wanted_period_s === null || neededS === wanted_period_s) continue
      const stays = isSameHolder(slowed_by, holder) && nowS >= neededS && nowS <= neededS * worthChanging
      const period_s = stays ? nowS : neededS
      if (period_s > (shares.get(id)?.period_s ?? 0)) shares.set(id, { period_s, slowed_by: holder })
    }
  return shares
}

/** The senders that are too fast for these limits, or that these limits have slowed more than they need. */
export function outOfStep(allowances: readonly Allowance[], shares: ReadonlyMap<string, Share>): Sender[] {
  const senders = allowances.flatMap(({ holder, claims }) =>
    claims.flatMap(({ sender }) => {
      const neededS = shares.get(sender.id)?.period_s ?? 0
      const isTooSlow = isSameHolder(sender.slowed_by, holder) && sender.period_s > neededS
      return sender.period_s < neededS || isTooSlow ? sender : []
    }),
  )
  return [...new Set(senders)]
}

/** A limit of the operator's that lengthens intervals. `has_customers`: the installation has several. */
export type SlowingLimit = {
  holder: Holder
  probe_name: string | null
  monitors: number
  period_s: number
  has_customers: boolean
}
