/**
 * Finds the times in which every usable test failed, with or without a quorum. They lower uptime
 * (core/history/downtimes.ts) and alert nobody. Only an evaluation can find them, because it knows which
 * failures are a probe's own.
 */
import { minuteMs } from '../../../common/durations.ts'
import { isFailure } from '../../../common/outcomes.ts'
import { type FailureRun, gapAfter, gapBefore } from '../history/failure-run.ts'
import type { EvaluationEffect, FollowedRun, Moment, MonitorState, VotingLocation } from './evidence.ts'
import { lastGoodMs } from './incident-opening.ts'
import { hasPassBetween, type Pass, stillOwn, withoutOwn } from './own-failures.ts'
import { currentUntilMs, isPass, type TestWithVerdict } from './verdict.ts'

/** `removed_ms`: the start of a stored run that has turned out to be a probe's own, or to start later. */
export type RunChanges = { state: MonitorState; saved: FailureRun[]; removed_ms: number | null }

/** `is_telling`: it counts even without an incident. */
type Failure = { probe_id: string; id: string; started_ms: number; until_ms: number; is_telling: boolean }

/** `before` and `after`: the states around one evaluation. */
export function followFailureRuns(before: MonitorState, after: MonitorState, moment: Moment): RunChanges {
  const { failing: stored, failures_noted_ms = 0, own_failures: knownOwn = {}, ...state } = after
  if (!after.watched) return { state, saved: [], removed_ms: null }
  const { evidence, nowMs } = moment
  // Both lie in the future after the clock was set back.
  const followed = stored !== undefined && stored.last_fail_ms <= nowMs ? stored : undefined
  let notedMs = Math.min(failures_noted_ms, nowMs)
  const kinds = [before.incident?.kind, after.incident?.kind]
  const isConfirmed = kinds.includes('down')
  const passes = evidence.locations.flatMap(({ probe_id, tests }) =>
    tests.filter(({ outcome }) => isPass(outcome)).map((test): Pass => ({ ...test, probe_id })),
  )
  // Failures before the first pass are part of the setup.
  if (!before.watched)
    notedMs = Math.max(notedMs, ...passes.map(({ started_ms }) => Math.min(started_ms, nowMs)))
  const seen = evidence.locations.flatMap((location) => failuresOf(location, passes, moment))
  const { others: failures, last } = withoutOwn([...remembered(followed, moment), ...seen], passes, knownOwn)
  const own_failures = stillOwn(last, evidence)
  const unnoted = failures.filter(({ started_ms }) => started_ms > notedMs)
  // Of delayed results, the evidence has only those around a change.
  const groups = splitIntoRuns(unnoted, passes, isConfirmed || evidence.late_since_ms !== null)
  const saved: FailureRun[] = []
  let failing: FollowedRun | undefined
  for (const [index, group] of groups.entries()) {
    const nextMs = groups[index + 1]?.[0].started_ms ?? Number.POSITIVE_INFINITY
    const beforeNext = passes.filter(({ started_ms }) => started_ms < nextMs)
    const found = runOf(group, beforeNext, followed, moment)
    const counts = found.counts || kinds.some((kind) => kind !== undefined)
    const hasEnded = found.first_pass_ms !== null || index < groups.length - 1
    const hasRecovered = isConfirmed && after.incident === null
    if (!hasEnded || !(hasRecovered || isDecided(found, passes, moment))) {
      const isDue = after.incident?.kind === 'unconfirmed'
      failing = { ...found, counts, is_stored: found.is_stored || isDue }
      if (isDue) saved.push(failing)
      break
    }
    notedMs = found.last_fail_ms
    // A confirmed incident has these times itself, but does not know where usable tests were missing.
    const hasGap = gapBefore(found) !== null || gapAfter(found) !== null
    if (counts && (!isConfirmed || hasGap)) saved.push(found)
  }
  const isKept = groups[0]?.[0]?.started_ms === stored?.since_ms
  return {
    state: {
      ...state,
      ...(failing && { failing }),
      ...(Object.keys(own_failures).length > 0 && { own_failures }),
      ...(notedMs > 0 && { failures_noted_ms: notedMs }),
    },
    saved,
    removed_ms: stored?.is_stored && !isKept && !isConfirmed ? stored.since_ms : null,
  }
}

/** After an incident was closed during its outage, the next incident has that outage's start. */
export function withRunStart(effects: EvaluationEffect[], state: MonitorState): EvaluationEffect[] {
  const { failing: run, settled_all_ms } = state
  if (run === undefined || run.since_ms >= settled_all_ms || run.first_pass_ms !== null) return effects
  const start = { first_fail_ms: run.since_ms, last_good_ms: run.after_gap ? null : run.last_good_ms }
  return effects.map((effect) =>
    effect.kind === 'confirm_incident' || (effect.kind === 'open_incident' && effect.incident_kind === 'down')
      ? { ...effect, ...start }
      : effect,
  )
}

/** A probe that merely lacks a self-check has no known fault, unlike one that has failed it. */
const isUsable = ({ verdict, reason, outcome, steps }: TestWithVerdict): boolean =>
  verdict === 'fail' ||
  (reason === 'probe_unproven' && isFailure(outcome) && steps.every(({ state }) => state !== 'broken'))

/**
 * Outside incidents, a message that never arrived is lost mail, and greylisting is no failure. Nor is a test
 * that was still trying when a later one had passed.
 */
const isTelling = (test: TestWithVerdict, passes: readonly Pass[]): boolean =>
  test.outcome !== 'timeout' &&
  test.outcome !== 'blocked' &&
  !test.maybe_greylisted &&
  !passes.some((pass) => pass.started_ms >= test.started_ms && pass.finished_ms < test.finished_ms)

const failuresOf = (
  { probe_id, tests }: VotingLocation,
  passes: readonly Pass[],
  { rules }: Moment,
): Failure[] =>
  tests.filter(isUsable).map((test) => ({
    probe_id,
    id: test.id,
    started_ms: test.started_ms,
    until_ms: currentUntilMs(test) + rules.period_s * 1000 + minuteMs,
    is_telling: isTelling(test, passes),
  }))

/** The evidence has only recent tests, so the first and last of a long run stand in for the others. */
function remembered(run: FollowedRun | undefined, { evidence }: Moment): Failure[] {
  if (run === undefined) return []
  const { test_id: id, due_ms: until_ms, counts: is_telling } = run
  const first = evidence.locations.flatMap(({ tests }) => tests).find((test) => test.id === id)
  if (first !== undefined && !isUsable(first)) return []
  return Object.entries(run.starts).flatMap(([probe_id, startsMs]) =>
    startsMs.map((started_ms) => ({ probe_id, id, started_ms, until_ms, is_telling })),
  )
}

type Group = [Failure, ...Failure[]]

/** A gap in the tests ends a run, unless `spansGaps`. */
function splitIntoRuns(failures: readonly Failure[], passes: readonly Pass[], spansGaps: boolean): Group[] {
  const groups: Group[] = []
  for (const failure of failures) {
    const last = groups.at(-1)
    const isInTime = spansGaps || last?.some(({ until_ms }) => failure.started_ms <= until_ms)
    if (last !== undefined && isInTime && !hasPassBetween(last[0], failure, passes)) last.push(failure)
    else groups.push([failure])
  }
  return groups
}

function runOf(
  group: Group,
  passes: readonly Pass[],
  known: FollowedRun | undefined,
  moment: Moment,
): FollowedRun {
  const [{ id, started_ms: since_ms }] = group
  const last_fail_ms = Math.max(...group.map(({ started_ms }) => started_ms))
  const untilMs = Math.max(...group.map(({ until_ms }) => until_ms))
  const [pass] = passes
    .filter(({ started_ms, finished_ms }) => started_ms >= since_ms && finished_ms >= last_fail_ms)
    .toSorted((a, b) => a.finished_ms - b.finished_ms)
  const start =
    known?.since_ms === since_ms ? known : { ...startOf(since_ms, passes, moment), is_stored: false }
  return {
    ...start,
    since_ms,
    last_fail_ms,
    until_ms:
      pass !== undefined && pass.started_ms <= untilMs ? Math.max(untilMs, pass.finished_ms) : untilMs,
    first_pass_ms: pass?.finished_ms ?? null,
    due_ms: untilMs,
    test_id: id,
    starts: Object.fromEntries(
      [...Map.groupBy(group, ({ probe_id }) => probe_id)].map(([probe_id, own]) => [
        probe_id,
        [...own.slice(0, 1), ...own.slice(-1)].map(({ started_ms }) => started_ms),
      ]),
    ),
    counts: group.some(({ is_telling }) => is_telling),
  }
}

function startOf(sinceMs: number, passes: readonly Pass[], moment: Moment) {
  const last_good_ms = lastGoodMs(moment, sinceMs)
  if (last_good_ms !== null) return { last_good_ms, after_gap: false }
  const earlier = [
    ...passes.map(({ started_ms }) => started_ms),
    ...moment.evidence.locations.flatMap(({ passed_ms }) => passed_ms ?? []),
  ].filter((atMs) => atMs < sinceMs)
  return { last_good_ms: earlier.length === 0 ? null : Math.max(...earlier), after_gap: true }
}

/** Until a location passes again, its next failure may still show that the problem is its own. */
const isDecided = (run: FollowedRun, passes: readonly Pass[], { evidence, nowMs }: Moment): boolean =>
  evidence.locations.every(({ tests }) => tests.every(({ verdict }) => verdict !== 'waiting')) &&
  (nowMs > run.until_ms ||
    Object.keys(run.starts).every((id) =>
      passes.some((pass) => pass.probe_id === id && pass.started_ms > run.since_ms),
    ))
