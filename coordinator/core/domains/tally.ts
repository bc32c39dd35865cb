/** Confirms and clears the problems of a domain from the observations of several locations. */
import type { CheckName } from '../../../common/deliverability/checks.ts'
import { countsIfLasting, problemOf } from '../../../common/deliverability/problems.ts'
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import type { CheckResult } from '../../../common/wire/deliverability.ts'

export type Location = { probe_id: string; region: string }

/** A location's latest result. `count`: how many in a row had this status, the first at `since_ms`. */
export type Observation = Location &
  Pick<CheckResult, 'status' | 'code' | 'detail'> & { at_ms: number; since_ms: number; count: number }

export type Tally = {
  check: CheckName
  subject: string
  observations: Observation[]
  /** The check has passed once or had a confirmed problem. From then on, a missing record is an error. */
  was_set_up: boolean
  /** `seen`: the latest observation that showed the problem. */
  problem: { since_ms: number; seen: Observation } | null
}

/** `locations`: all that are expected to report, including `by`. */
export type Observer = { by: Location; locations: readonly Location[]; now_ms: number }

/** Confirmation does not wait for a location that has not reported for this long. */
const silenceMsMax = 3 * hourMs
const observationMsMax = dayMs
/** Longer than a warning stays open without evidence, so that the warning is not reported as fixed. */
const unobservedMsMax = 8 * dayMs

/** A look-up must fail this often and this long. Senders retry, so a shorter failure only delays mail. */
const lasting = { count: 3, ms: 15 * minuteMs }

/** Disabling one of these does not cause mail to be rejected. */
const optional: readonly CheckName[] = ['dnssec', 'mta_sts', 'dane']

/** A failure that no location has contradicted since it began, of a record that mail depends on. */
function isFailingLookup({ check, was_set_up, observations }: Tally, seen: Observation): boolean {
  if (!countsIfLasting(seen)) return false
  if (observations.some(({ status, at_ms }) => status !== 'unknown' && at_ms >= seen.since_ms)) return false
  return was_set_up || !optional.includes(check) || problemOf(seen.code)?.severity === 'severe'
}

function isError(tally: Tally, seen: Observation): boolean {
  const { check, was_set_up } = tally
  const { status, code, count, since_ms, at_ms } = seen
  if (isFailingLookup(tally, seen)) return count >= lasting.count && at_ms - since_ms >= lasting.ms
  const severity = problemOf(code)?.severity ?? 'warning'
  if (severity === 'advice') return false
  if (status === 'absent') return was_set_up && !optional.includes(check)
  return status === 'bad' && (was_set_up || severity === 'severe')
}

export const errorsOf = (tally: Tally): Observation[] =>
  tally.observations.filter((observation) => isError(tally, observation))

/** Those since the problem began. An older one says nothing about a repair. */
const passesOf = (tally: Tally): Observation[] =>
  tally.observations.filter(
    (one) => one.status !== 'unknown' && !isError(tally, one) && one.at_ms >= (tally.problem?.since_ms ?? 0),
  )

/** A report is complete, so tallies that it omits, such as for an address no longer in use, are dropped. */
export function withResults(before: readonly Tally[], results: readonly CheckResult[], observer: Observer) {
  const distinct = new Map(results.map((result) => [`${result.check} ${result.subject}`, result]))
  return [...distinct.values()].map(({ check, subject, ...seen }): Tally => {
    const known = before.find((tally) => tally.check === check && tally.subject === subject)
    const tally = known ?? { check, subject, observations: [], was_set_up: false, problem: null }
    return withProblemUpdated(withObservation(tally, seen, observer), observer)
  })
}

function withObservation(
  tally: Tally,
  seen: Pick<CheckResult, 'status' | 'code' | 'detail'>,
  { by, locations, now_ms }: Observer,
): Tally {
  const recent = tally.observations.filter(
    ({ region, at_ms }) =>
      now_ms - at_ms < observationMsMax && locations.some((one) => one.region === region),
  )
  const run = recent.find(
    (one) =>
      one.region === by.region &&
      one.status === seen.status &&
      countsIfLasting(one) === countsIfLasting(seen),
  )
  const latest = {
    ...by,
    ...seen,
    at_ms: now_ms,
    since_ms: run?.since_ms ?? now_ms,
    count: (run?.count ?? 0) + 1,
  }
  return {
    ...tally,
    observations: [latest, ...recent.filter(({ region }) => region !== by.region)],
    was_set_up: tally.was_set_up || seen.status === 'good',
  }
}

function withProblemUpdated(tally: Tally, observer: Observer): Tally {
  const { problem } = tally
  const errors = errorsOf(tally)
  const [seen] = errors
  if (problem === null) {
    if (seen === undefined || (errors.length < 2 && !isOnlyIndependentLocation(tally, seen, observer)))
      return tally
    const since_ms = Math.min(...errors.map((error) => error.since_ms))
    return {
      ...tally,
      was_set_up: tally.was_set_up || seen.status !== 'unknown',
      problem: { since_ms, seen },
    }
  }
  const isRepaired = errors.length < 2 && passesOf(tally).length > 0
  const isForgotten = seen === undefined && observer.now_ms - problem.seen.at_ms > unobservedMsMax
  return { ...tally, problem: isRepaired || isForgotten ? null : { ...problem, seen: seen ?? problem.seen } }
}

/** The location saw the error twice in a row, and no other location can confirm or contradict it. */
function isOnlyIndependentLocation(
  { observations }: Tally,
  error: Observation,
  { locations, now_ms }: Observer,
): boolean {
  const isInconclusive = ({ region }: Location): boolean => {
    const latest = observations.find((one) => one.region === region)
    if (latest?.status === 'unknown' && latest.count >= 2) return true
    return now_ms - Math.max(error.since_ms, latest?.at_ms ?? 0) >= silenceMsMax
  }
  return error.count >= 2 && locations.filter(({ region }) => region !== error.region).every(isInconclusive)
}

/** A problem may be about to open or to clear, so the other locations should be asked. */
export const isUnsettled = (tally: Tally): boolean =>
  tally.problem === null
    ? tally.observations.some((one) => isError(tally, one) || isFailingLookup(tally, one))
    : passesOf(tally).length > 0

export const hasProblem = (tallies: readonly Tally[]): boolean =>
  tallies.some(({ problem }) => problem !== null)
