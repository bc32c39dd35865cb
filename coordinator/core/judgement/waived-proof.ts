/**
 * Without a reference mail system a probe may have no way to prove its own health. Where no second location
 * has to agree, or none could, two failed tests then count unless there is evidence against the probe.
 */
import type { Evidence, Moment, VantageEvidence } from './evidence.ts'
import { isPass, type TestFact } from './verdict.ts'
import { hasTooFewLocations } from './votes.ts'

export function withProofWaived({ rules, evidence }: Moment): Evidence {
  if (!evidence.without_references || (rules.quorum > 1 && !hasTooFewLocations(rules, evidence)))
    return evidence
  const vantages = evidence.vantages.map((vantage) => ({
    ...vantage,
    tests: vantage.tests.map(
      (test): TestFact =>
        isPass(test.outcome) || test.doubted || wasCutOff(vantage, test, evidence)
          ? test
          : { ...test, proof_waived: true },
    ),
  }))
  return { ...evidence, vantages }
}

/** A connected probe reports a failure within this time. */
const reportMsMax = 10_000

/** The result had to wait for a new link although a coordinator was there: the probe's network was down. */
function wasCutOff({ connected_ms }: VantageEvidence, test: TestFact, evidence: Evidence): boolean {
  const { started_ms, finished_ms, reported_ms = finished_ms } = test
  const waited = reported_ms > finished_ms + reportMsMax && (connected_ms ?? 0) > finished_ms
  return waited && evidence.observing_since_ms < started_ms
}
