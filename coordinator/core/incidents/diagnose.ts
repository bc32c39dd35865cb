/**
 * Turns all evidence about a failed test into a diagnosis. The evidence that is closest to the fault wins:
 *
 *   a reporter on the server ─► the MX's answer ─► the test's own result, with a hint from other monitors
 *
 * Only what was seen of the test's messages rules a step out. A diagnosis explains an incident, and has no
 * part in opening or ending it.
 */

import { arrivalOf, isService, type Kind, setupOf } from '../../../common/monitor-types/kinds.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import { isCertain } from '../evaluation/greylisting.ts'
import { type ReporterEvidence, sightingOf } from './by-reporter.ts'
import { type Failure, type Position, positionAt, positionByTest, withAnswerOfMx } from './by-test.ts'
import type { CauseFacts, Explanation, OfMonitor } from './cause-facts.ts'
import { factsOfAnswer, stepOfAnswer } from './mx-answer.ts'
import type { PathStep, Tested } from './steps.ts'

/** Another monitor of the mail system that is down, or that has passed a test during this outage. */
export type OtherMonitor = {
  name: string
  kind: Kind
  failure?: { facts: CauseFacts; suspects: readonly PathStep[] }
}

/** What is known apart from the failed test. */
export type Surroundings = {
  monitor: Tested
  reporters: readonly ReporterEvidence[]
  others: readonly OtherMonitor[]
  /** The host that took the last message that passed. Needed only if the failed one went to a backup. */
  last_passed_mx?: string | undefined
  /** When the first of the failed tests started. */
  since_ms: number
  now_ms: number
}

export type FailedTest = Failure & { id: string | null; detail: ResultDetail }

export type Diagnosis = Position & {
  /** The test whose message the finding is about. */
  test_id: string | null
  /** Its recipient. Absent for a service check. */
  address?: string | undefined
  is_forward?: true
  /** The finding is a recorded fault, not just the end of a trail. */
  is_fault?: boolean
  /** Set if it became more specific after the incident had opened. */
  found_ms?: number | undefined
}

export function diagnose(test: FailedTest, around: Surroundings): Diagnosis & { finding?: Explanation } {
  const { monitor, since_ms, now_ms } = around
  const setup = setupOf(monitor.kind)
  const address = isService(monitor.kind) ? undefined : monitor.target.address
  const about = { address, ...(setup === 'forward' && ({ is_forward: true } as const)) }
  const own = { ...positionByTest(monitor, test), test_id: test.id, ...about }
  const { suspects } = own

  const destination = setup === 'nothing' ? 'mailbox' : setup
  const deferral = test.outcome === 'deferred' ? test.detail.server_words : undefined
  const question = { suspects, destination, address, deferral, since_ms, now_ms } as const
  const sighting = sightingOf(around.reporters, question)
  if (sighting !== undefined) {
    const { finding, is_fault, test_id } = sighting
    const position = positionAt(monitor, test, sighting.suspects)
    return {
      direction: finding.is_outgoing ? 'outgoing' : position.direction,
      suspects: position.suspects,
      // A refusal has no test id, so it does not show how far this message got.
      passed: test_id === null ? own.passed : position.passed,
      test_id: test_id ?? test.id,
      ...about,
      is_fault,
      finding,
    }
  }

  const { mx_answer, preferred_mx } = test.detail
  const narrowed = { ...own, ...withAnswerOfMx(monitor, test, own) }
  if (mx_answer !== undefined && suspects.includes('mx'))
    return {
      ...narrowed,
      finding: { source: 'mx', answer: factsOfAnswer(mx_answer), is_certain: isCertain(mx_answer) },
    }
  // Mail arrived while the preferred MX took it, so it is no decoy.
  if (preferred_mx !== undefined && preferred_mx.mx === around.last_passed_mx && isCertain(preferred_mx))
    return { ...own, ...positionAt(monitor, test, [stepOfAnswer(preferred_mx)]) }

  const hint = narrowed.suspects.length > 1 ? hintOf(around, narrowed.suspects) : undefined
  return hint === undefined ? narrowed : { ...narrowed, finding: hint }
}

/** Other monitors use other messages, recipients and perhaps servers, so they rule nothing out. */
function hintOf({ monitor, others }: Surroundings, suspects: readonly PathStep[]): OfMonitor | undefined {
  const isNarrower = (theirs: readonly PathStep[]) =>
    theirs.length === 1 && theirs.every((step) => suspects.includes(step))
  const failing = others.find(({ failure }) => failure && isNarrower(failure.suspects))
  if (failing?.failure) return { source: 'monitor', name: failing.name, failure: failing.failure.facts }
  const arriving = others.find(({ kind, failure }) => arrivalOf(kind) === 'mailbox' && failure === undefined)
  return setupOf(monitor.kind) === 'responder' && arriving
    ? { source: 'monitor', name: arriving.name }
    : undefined
}
