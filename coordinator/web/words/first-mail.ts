/** Why no test of a new monitor has passed yet. */
import { asSentence } from '../api/problem.ts'
import type { Monitor, Result } from '../api/resources.ts'
import { placeMeaning } from './places.ts'
import { explanation } from './results.ts'
import { seconds, timeOf } from './time.ts'
import { outcomeMark } from './verdicts.ts'

/** Most mail is back by then, and the timeout is many minutes away. */
const usualMs = 20_000

/** `results`: oldest first. */
export function whyStillWaiting(monitor: Monitor, results: readonly Result[], nowMs: number): string[] {
  const { kind, verdicts, decision_since, timeout_s, pause } = monitor
  if (pause) return ['The monitor is paused.']
  if (verdicts.length === 0) return ['No probe has this monitor yet. It needs one that is connected.']
  const sinceMs = timeOf(decision_since)
  // Earlier ones went to another target.
  const current = results.filter(
    (result) => timeOf(result.started_at) + (result.clock_offset_ms ?? 0) >= sinceMs - 1000,
  )
  const newest = new Map(current.map((result) => [result.region, result]))
  const why = (result: Result) =>
    [
      result.place ? placeMeaning(result.place, kind) : outcomeMark(result.outcome, kind).meaning,
      explanation(result),
    ]
      .flatMap((words) => (words ? asSentence(words) : []))
      .join(' ')
  if (newest.size > 0)
    return [...Map.groupBy(newest.values(), why)].map(
      ([words, its]) =>
        `From ${its
          .map(({ region }) => region)
          .sort()
          .join(', ')}: ${words}`,
    )
  if (nowMs - sinceMs < usualMs) return ['The first tests are on their way.']
  const silence = `Nothing has come yet, not even a refusal. A test may take ${seconds(timeout_s)}.`
  return kind === 'roundtrip'
    ? [silence, 'A mail that arrived before the responder was installed gets no answer: test again then.']
    : [silence]
}
