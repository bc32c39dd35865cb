/**
 * Shows a confirmation as it would be if failures needed no self-check. Once that is an outage, the operator
 * is told, so that doubting a probe never makes an alert later than stated.
 */
import type { Moment, VotingLocation } from './evidence.ts'
import type { TestWithVerdict } from './verdict.ts'
import { testsSince } from './votes.ts'

/** A self-check that is going to pass has normally done so by then. */
export const proofWaitMs = 15_000

/** Null if no failure since `sinceMs` is in doubt. */
export function withoutDoubts(sinceMs: number, moment: Moment): Moment | null {
  const { evidence, nowMs } = moment
  const isDoubted = (test: TestWithVerdict, location: VotingLocation): boolean => {
    if (test.reason !== 'awaiting_proof') return test.reason === 'probe_unproven'
    if (location.joined_ms === null) return false
    if (test.steps.some(({ state, source }) => state === 'broken' && source === 'peer')) return true
    // A probe that passed its self-check for the first failure gets the full time for the second.
    const wasProven = testsSince(location, sinceMs).some(({ verdict }) => verdict === 'fail')
    return !wasProven && nowMs >= test.finished_ms + proofWaitMs
  }
  if (!evidence.locations.some((one) => testsSince(one, sinceMs).some((test) => isDoubted(test, one))))
    return null
  const locations = evidence.locations.map((location) => ({
    ...location,
    tests: location.tests.map(
      (test): TestWithVerdict =>
        isDoubted(test, location) ? { ...test, verdict: 'fail', reason: 'failed' } : test,
    ),
  }))
  return { ...moment, evidence: { ...evidence, locations } }
}
