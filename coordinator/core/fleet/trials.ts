/**
 * A location joins a monitor by passing it. While all is well, the monitor tries as many probes as it lacks
 * locations, and one spare, so that the spare can vote when it is needed.
 */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { type Kind, setupOf } from '../../../common/monitor-types/kinds.ts'
import { independentCount } from '../evaluation/failure-domain.ts'
import { answerMsOf, type Contender, isAmong, isAwaited, isProven, passes, passLastsMs } from './handover.ts'
import { chooseLocations, isInService } from './placement.ts'
import type { TrialState, Trials } from './trial-states.ts'

export type Trying = {
  monitor_id: string
  kind: Kind
  /** How many locations it would have if there were enough. */
  wanted: number
  period_s: number
  timeout_s: number
  /** A failure is being confirmed, or an incident is open. */
  is_troubled: boolean
  trials: Trials
  now_ms: number
  /** Whether the probe's account can carry the monitor. It takes that room. */
  takeRoom?: (probeId: string) => boolean
}

export type TrialPlan = { asked: Contender[]; trials: Trials; review_ms: number | null }

/** A result brings the review forward, unless the monitor is locked, as it is just after its assignment. */
const secondLookMs = minuteMs
const retryMsMin = 5 * minuteMs
const retryMsMax = 6 * hourMs

/** Soon at first, because somebody is likely to be updating the responder or the firewall. */
const retryAtMs = ({ failed_ms, first_failed_ms = failed_ms }: Contender): number =>
  failed_ms + Math.min(Math.max((failed_ms - first_failed_ms) / 2, retryMsMin), retryMsMax)

export function planTrials(
  monitor: Trying,
  holders: readonly { probe_id: string }[],
  all: readonly Contender[],
): TrialPlan {
  const { monitor_id, wanted, period_s, now_ms, takeRoom = () => true } = monitor
  const held = all.filter((probe) => isAmong(holders, probe))
  const others = all.filter((probe) => !held.includes(probe) && isInService(probe) && !probe.is_unsuited)
  const ready = [...held, ...others.filter((probe) => isProven(probe, now_ms))]
  const answerMs = answerMsOf(monitor)
  // During an outage every probe fails, which says nothing about any of them.
  const isWell = !monitor.is_troubled && held.some(passes)
  const trials: Record<string, TrialState> = {}
  const asked: Contender[] = []
  const timesMs = ready.flatMap((probe) => (held.includes(probe) ? [] : probe.passed_ms + passLastsMs))

  for (const probe of held.filter(({ passed_ms }) => passed_ms === 0)) {
    const state = refusalOf(probe, monitor, all)
    if (state !== undefined) trials[probe.probe_id] = state
    else if (probe.healthy) {
      // Its first scheduled test may be a whole interval away.
      const isUntried = isWell && probe.asked_ms + probe.failed_ms === 0
      if (isUntried) asked.push(probe)
      timesMs.push(now_ms + (isUntried ? secondLookMs : period_s * 1000 + answerMs))
    }
  }

  const waiting: [Contender, TrialState, number][] = []
  const isNeeded = (probe: Contender) =>
    ready.length <= holders.length ||
    (independentCount(ready) <= wanted && independentCount([...ready, probe]) > independentCount(ready))
  for (const probe of inOrder(monitor_id, others, ready, now_ms)) {
    if (!isNeeded(probe)) continue
    const refusal = refusalOf(probe, monitor, all)
    if (isAwaited(probe, answerMs, now_ms)) timesMs.push(probe.asked_ms + answerMs)
    else if (probe.failed_ms > probe.passed_ms && now_ms < retryAtMs(probe)) {
      waiting.push([probe, refusal ?? 'running', retryAtMs(probe)])
      continue
    } else if (!isWell) timesMs.push(now_ms + Math.max(period_s * 1000, retryMsMin))
    else if (takeRoom(probe.probe_id)) {
      asked.push(probe)
      timesMs.push(now_ms + secondLookMs)
    } else {
      waiting.push([probe, 'no_room', now_ms + retryMsMax])
      continue
    }
    if (probe.passed_ms === 0) trials[probe.probe_id] = refusal ?? 'running'
    ready.push(probe)
  }
  // A probe that has failed is of no interest once another has taken its place.
  for (const [probe, state, atMs] of waiting.filter(([probe]) => isNeeded(probe))) {
    trials[probe.probe_id] = state
    timesMs.push(atMs)
  }
  return { asked, trials, review_ms: timesMs.length === 0 ? null : Math.min(...timesMs) }
}

/** Independent locations first, so that a second probe in one region is tried only if there is no other. */
function inOrder(monitorId: string, others: Contender[], ready: Contender[], nowMs: number): Contender[] {
  const unproven = others.filter((probe) => !isProven(probe, nowMs))
  const isIndependent = (probe: Contender) => independentCount([...ready, probe]) > independentCount(ready)
  return (chooseLocations(monitorId, unproven, unproven.length) as Contender[]).toSorted(
    (a, b) => Number(isIndependent(b)) - Number(isIndependent(a)),
  )
}

/** Undefined unless its newest test has failed, and it was failing while another location passed. */
function refusalOf(probe: Contender, monitor: Trying, all: readonly Contender[]): TrialState | undefined {
  const { failure, failed_ms, first_failed_ms = failed_ms } = probe
  if (failure == null || passes(probe)) return undefined
  if (failure.reason_code === 'target_not_allowed') return 'not_allowed'
  const hasOtherPassed = all.some((other) => other.passed_ms >= first_failed_ms)
  if (!hasOtherPassed && (monitor.is_troubled || !all.some(passes))) return undefined
  return failure.outcome === 'timeout' && setupOf(monitor.kind) === 'responder' ? 'no_reply' : failure.outcome
}
