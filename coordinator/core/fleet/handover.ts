/**
 * Not every probe can test every monitor: a firewall may admit only one, and a responder knows only some. So
 * a monitor keeps a location that has passed until a trial test has shown that the next one can take over.
 * placement.ts makes the choice that would be best if all could.
 */

import { dayMs, minuteMs } from '../../../common/durations.ts'
import { jobStartMsMax } from '../../../common/limits.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { independentCount } from '../evaluation/failure-domain.ts'
import { type Candidate, fillPositions, type Holder, isInService, type ProbeState } from './placement.ts'

/** A probe's newest tests of a monitor's present target, and the newest request for one. 0: none is known. */
export type TrackRecord = {
  passed_ms: number
  failed_ms: number
  asked_ms: number
  /** A pass that still holds, as early a one as is known. */
  joined_ms?: number | null
  /** Its first failure since its last pass, and its newest. */
  first_failed_ms?: number
  failure?: { outcome: Outcome; reason_code: string | null } | null
}

/** `is_unsuited`: it seems unable to run such a test, or has no usable results. It stays until replaced. */
export type Contender = Candidate & ProbeState & TrackRecord & { is_unsuited: boolean }

export type Moving = {
  monitor_id: string
  vantages: number
  quorum: number
  period_s: number
  timeout_s: number
  now_ms: number
}

export type Handover = {
  holders: Holder[]
  /** The probes that are on trial, and those of them that must be asked for a test now. */
  trials: Contender[]
  asked: Contender[]
  /** The holders once those trials have passed. */
  hoped: Holder[]
  /** A location that would be better has failed its tests. */
  isRefused: boolean
  /** A holder has never passed, so a probe that has passed takes over again when it is back. */
  hasUnproven: boolean
  /** When to look again, unless a result comes first. Null: nothing is left to find out. */
  review_ms: number | null
}

/** A firewall or a responder may have changed since. It is also the longest drain. */
export const passLastsMs = 7 * dayMs
/** While a holder is drained or offline, somebody is likely to be repairing the cause. */
export const retryUrgentMs = 15 * minuteMs
const retryMs = dayMs

export function handOver(monitor: Moving, current: readonly Holder[], all: readonly Contender[]): Handover {
  const { monitor_id, vantages, now_ms } = monitor
  const isHolder = (probe: Contender) => isAmong(current, probe)
  const choose = (isAllowed: (probe: Contender) => boolean) =>
    fillPositions(
      monitor_id,
      vantages,
      current,
      all.filter((probe) => !probe.is_unsuited && isAllowed(probe)),
    )
  // During an outage every probe fails, which says nothing about any of them.
  const isWorking = all.some(passes)
  const chosen = choose((probe) => isHolder(probe) || !(isWorking && onlyFails(probe)))
  const holders = withProvenProbes(monitor, chosen, current, all)

  const isUrgent = all.some((probe) => isAmong(holders, probe) && (!isInService(probe) || probe.is_unsuited))
  const retryAtMs = (probe: Contender) =>
    passes(probe)
      ? 0
      : probe.failed_ms + (isUrgent ? Math.max(retryUrgentMs, monitor.period_s * 1000) : retryMs)
  const isNew = (probe: Contender) => !isAmong(holders, probe) && !isHolder(probe) && isInService(probe)
  const isWanted = (probe: Contender) => !(isHolder(probe) && onlyFails(probe))
  const hoped = choose((probe) => isWanted(probe) && (!isNew(probe) || retryAtMs(probe) <= now_ms))
  const trials = all.filter((probe) => isNew(probe) && isAmong(hoped, probe) && !isProven(probe, now_ms))
  const best = choose(isWanted)
  const refused = all.filter((probe) => isNew(probe) && isAmong(best, probe) && retryAtMs(probe) > now_ms)

  const answerMs = answerMsOf(monitor)
  // A holder that has not tested yet may turn out to be unable.
  const hasUntested = all.some(isNew) && all.some((probe) => isAmong(holders, probe) && isUntested(probe))
  const times = [
    ...trials.map((probe) => (isAwaited(probe, answerMs, now_ms) ? probe.asked_ms : now_ms) + answerMs),
    ...refused.map(retryAtMs),
    ...(hasUntested ? [now_ms + monitor.period_s * 1000 + answerMs] : []),
  ]
  return {
    holders,
    trials,
    asked: trials.filter((probe) => !isAwaited(probe, answerMs, now_ms)),
    hoped,
    isRefused: refused.length > 0 || trials.some(({ failed_ms, passed_ms }) => failed_ms > passed_ms),
    hasUnproven:
      all.some((probe) => isAmong(holders, probe) && probe.passed_ms === 0) &&
      all.some((probe) => !isAmong(holders, probe) && probe.passed_ms > 0),
    review_ms: times.length === 0 ? null : Math.min(...times),
  }
}

/** How long a requested test may take to start, run and be reported. */
export const answerMsOf = ({ timeout_s }: Pick<Moving, 'timeout_s'>): number =>
  jobStartMsMax + timeout_s * 1000 + minuteMs

export const isAwaited = ({ asked_ms, failed_ms }: TrackRecord, answerMs: number, nowMs: number): boolean =>
  asked_ms > failed_ms && nowMs < asked_ms + answerMs

export const isAmong = (some: readonly { probe_id: string }[], { probe_id }: { probe_id: string }): boolean =>
  some.some((one) => one.probe_id === probe_id)

export const passes = ({ passed_ms, failed_ms }: TrackRecord): boolean => passed_ms > failed_ms
const onlyFails = ({ passed_ms, failed_ms }: TrackRecord): boolean => passed_ms === 0 && failed_ms > 0
const isUntested = (probe: Contender): boolean => probe.healthy && probe.passed_ms + probe.failed_ms === 0
export const isProven = (probe: Contender, nowMs: number): boolean =>
  passes(probe) && probe.passed_ms > nowMs - passLastsMs

/** Gives the positions of less proven probes to those that have passed. */
function withProvenProbes(
  { now_ms, vantages, quorum }: Moving,
  chosen: readonly Holder[],
  current: readonly Holder[],
  all: readonly Contender[],
): Holder[] {
  const isHolder = (probe: Contender) => isAmong(current, probe)
  const proofOf = (probe: Contender): number => {
    if (probe.passed_ms === 0) return 0
    return isHolder(probe) || isProven(probe, now_ms) ? 2 : 1
  }
  const seats = chosen.flatMap(({ probe_id, position }) =>
    all.flatMap((probe) => (probe.probe_id === probe_id ? { probe, position } : [])),
  )
  const spares = all
    .filter((probe) => probe.healthy && !isAmong(chosen, probe) && (isHolder(probe) || !probe.is_unsuited))
    .toSorted((a, b) => proofOf(b) - proofOf(a) || Number(isHolder(a)) - Number(isHolder(b)))
  for (const spare of spares) {
    const seated = seats.map(({ probe }) => probe)
    const mayReplace = (probe: Contender): boolean => {
      if (proofOf(probe) >= proofOf(spare)) return false
      if (isHolder(spare) && !isHolder(probe)) return true
      const isNeeded = isInService(spare) || seated.filter((one) => proofOf(one) > 0).length < quorum
      const after = seated.map((one) => (one === probe ? spare : one))
      return isNeeded && independentCount(after) >= independentCount(seated)
    }
    const [seat] = seats
      .filter(({ probe }) => mayReplace(probe))
      .toSorted((a, b) => proofOf(a.probe) - proofOf(b.probe))
    if (seat !== undefined) seat.probe = spare
  }
  // An unsuited holder keeps a position that nobody takes: the diagnosis may be wrong, or it may be repaired.
  for (const { probe_id, position } of current.filter((holder) => holder.position < vantages)) {
    const probe = spares.find((one) => one.probe_id === probe_id && one.is_unsuited)
    const isFree = !seats.some((seat) => seat.position === position || seat.probe === probe)
    if (probe !== undefined && isFree) seats.push({ probe, position })
  }
  return seats.map(({ probe: { probe_id }, position }) => ({ probe_id, position }))
}
