/**
 * A responder ignores return domains that it was not given, so a location that was added later may lose every
 * message although mail works. Its lost messages count only where they agree with all the locations that the
 * responder is known to answer. Failures that need no responder, such as a rejection, are not concerned.
 */
import type { Evidence, VantageEvidence } from './evidence.ts'
import { isPass, type TestFact, verdictOf } from './verdict.ts'
import { sawFailure } from './votes.ts'

/** The evidence, in which each lost message of such a location says whether it counts. */
export function withUnanswered(evidence: Evidence, nowMs: number): Evidence {
  const answered = evidence.vantages.filter(({ unanswered }) => !unanswered)
  if (answered.length === evidence.vantages.length) return evidence
  const vantages = evidence.vantages.map((vantage) =>
    vantage.unanswered
      ? { ...vantage, tests: vantage.tests.map((test) => weighed(test, answered, nowMs)) }
      : vantage,
  )
  return { ...evidence, vantages }
}

function weighed(test: TestFact, answered: readonly VantageEvidence[], nowMs: number): TestFact {
  if (test.outcome !== 'timeout') return test
  const latest = answered.flatMap((vantage) => {
    const word = wordAt(Number.POSITIVE_INFINITY, vantage, nowMs)
    // What a location said before it went offline is no objection, and no support.
    return word === undefined || (vantage.lost && word.started_ms < test.started_ms) ? [] : [word]
  })
  const hadBegun = answered.some((vantage) => wordAt(test.started_ms, vantage, nowMs)?.passed === false)
  const passedSince = answered.some(({ tests }) =>
    tests.some(({ outcome, started_ms }) => isPass(outcome) && started_ms >= test.started_ms),
  )
  const allFail = latest.length > 0 && !latest.some(({ passed }) => passed)
  if (!hadBegun || passedSince || !allFail) return { ...test, maybe_ignored: true }
  if (latest.some(({ counts }) => counts)) return test
  // It proves no more than the failure that it agrees with.
  const { proof_waived: _, ...unproven } = test
  return { ...unproven, doubted: true }
}

type Word = { started_ms: number; passed: boolean; counts: boolean }

/** The location's newest test up to then that says anything about the mail. */
function wordAt(atMs: number, vantage: VantageEvidence, nowMs: number): Word | undefined {
  for (const test of vantage.tests.filter(({ started_ms }) => started_ms <= atMs)) {
    const { verdict, reason } = verdictOf(test, vantage, nowMs)
    const passed = isPass(test.outcome)
    if (passed || sawFailure({ vote: 'missing', reason }))
      return { started_ms: test.started_ms, passed, counts: verdict === 'fail' }
  }
  return undefined
}
