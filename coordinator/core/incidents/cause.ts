/** Chooses the evidence that explains an incident, and reduces it to the facts of a cause. */

import { forwardMailboxStage, isRelayStage, ownNetworkStage } from '../../../common/outcomes.ts'
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import type { VoteView } from '../evaluation/evidence.ts'
import { isPass } from '../evaluation/verdict.ts'
import type { CauseCode, CauseFacts, Doubt } from './cause-facts.ts'
import { causeText } from './cause-text.ts'
import type { Diagnosis } from './diagnose.ts'
import {
  blocksProbe,
  type Classification,
  classify,
  type FailureStage,
  refusesAll,
  type TestEvidence,
} from './failure-table.ts'
import { factsOfAnswer } from './mx-answer.ts'

export type Cause = {
  outcome: Outcome | 'no_data'
  /** The failure stage, or null if no result shows it. */
  place: FailureStage | null
  /** Written from `facts`, for people only. */
  text: string
  facts: CauseFacts
  /** Absent if no test shows a failure, or only the sentence is known. */
  diagnosis?: Diagnosis
  /** Set if the operator's reporters show more than the customer may see. */
  for_operator?: Cause
}

/** For messages that state the doubt themselves. */
export const withoutDoubt = (cause: Cause): CauseFacts => ({
  ...cause.facts,
  doubt: undefined,
  uncounted: undefined,
})

export const isRelayCap = (cause: Cause): boolean => cause.facts.code === 'relay_cap'

/** As the API and the incident log show it. */
export const publicCause = ({ outcome, place, text }: Cause): Pick<Cause, 'outcome' | 'place' | 'text'> => ({
  outcome,
  place,
  text,
})

/**
 * The failing votes with the most frequent outcome; the first outcome wins a tie. If no failure counts yet,
 * uses those that do not count.
 */
export function leadingFailures(votes: readonly VoteView[]): VoteView[] {
  const others = votes.filter((vote) => vote.outcome !== null && !isPass(vote.outcome))
  const counted = others.filter((vote) => vote.vote === 'fail')
  const failing = counted.length > 0 ? counted : others
  const alike = (outcome: Outcome | null) => failing.filter((vote) => vote.outcome === outcome)
  const [first] = failing.toSorted((a, b) => alike(b.outcome).length - alike(a.outcome).length)
  return first === undefined ? [] : alike(first.outcome)
}

/** The vote with the most specific evidence. `evidence` is keyed by test id. */
export function clearestFailure(failures: readonly VoteView[], evidence: ReadonlyMap<string, TestEvidence>) {
  const classified = failures.flatMap((vote) => {
    if (vote.outcome === null) return []
    const test = evidence.get(vote.test_id ?? '') ?? { outcome: vote.outcome, detail: {}, late: null }
    return [{ vote, outcome: vote.outcome, test, failure: asVoted(vote, classify(test)) }]
  })
  const isSpecific = ({ test, failure }: (typeof classified)[number]) =>
    test.detail.mx_answer !== undefined || (failure?.cause !== 'nothing' && failure?.cause !== 'relayed')
  return classified.find(isSpecific) ?? classified[0]
}

/**
 * Describes the clearest failure by its own result. `passing`: the regions that pass, if none fails but they
 * are too few for a quorum.
 */
export function describeCause(
  failures: readonly VoteView[],
  evidence: ReadonlyMap<string, TestEvidence>,
  timeoutS: number,
  passing: readonly string[] = [],
): Cause {
  const best = clearestFailure(failures, evidence)
  if (best === undefined)
    return worded(
      'no_data',
      null,
      passing.length === 0 ? { code: 'no_results' } : { code: 'too_few_passing', passing },
    )
  const { vote, outcome, test, failure } = best
  if (failure === null) return worded(outcome, null, { code: 'mail_returns' })
  const facts = factsOf(failure, test, timeoutS)
  if (vote.vote !== 'abstain' && vote.reason !== 'awaiting_proof')
    return worded(outcome, failure.stage, facts)
  const isLeftOut = vote.reason === 'responder_not_updated' && test.accepts_echo
  const doubt = failure.stage === 'our_side' ? undefined : isLeftOut ? 'not_in_forward' : doubts[vote.reason]
  return worded(outcome, 'our_side', { ...facts, doubt })
}

/**
 * Names the probes whose votes are lacking. A customer knows them from the monitor's verdicts, but is not
 * told what is wrong with them. `names` is keyed by probe id.
 */
export function withMissingVotes(
  cause: Cause,
  votes: readonly VoteView[],
  names: ReadonlyMap<string, string>,
): Cause {
  const namesOf = (some: readonly VoteView[]) =>
    some.length === 0 ? undefined : some.map(({ probe_id, region }) => names.get(probe_id) ?? region)
  const silent = namesOf(votes.filter(({ reason }) => reason === 'no_test_yet' || reason === 'stale'))
  // A sole location's cause is already about that probe.
  const uncounted = namesOf(votes.filter(({ vote }) => vote === 'abstain' && votes.length > 1))
  return worded(cause.outcome, cause.place, { ...cause.facts, silent, uncounted })
}

export const lacksQuorum = (votes: readonly VoteView[], quorum: number): boolean =>
  new Set(votes.flatMap(({ vote, region }) => (vote === 'fail' ? region : []))).size < quorum

/** The cause of a single test, outside any incident. */
export function causeOfTest(test: TestEvidence, timeoutS: number): Cause {
  const failure = classify(test)
  if (failure === null) return worded(test.outcome, null, { code: 'mail_returns' })
  return worded(test.outcome, failure.stage, factsOf(failure, test, timeoutS))
}

const worded = (outcome: Cause['outcome'], place: Cause['place'], facts: CauseFacts): Cause => ({
  outcome,
  place,
  text: causeText(facts),
  facts,
})

/** The other locations' votes show whether the server turns away only the probe. */
function asVoted({ vote, reason }: VoteView, failure: Classification | null): Classification | null {
  const row = reason === 'sender_blocked' ? blocksProbe : refusesAll
  const isRevised = reason === 'sender_blocked' || (failure?.cause === 'blocked' && vote === 'fail')
  return failure !== null && isRevised ? { ...failure, cause: row.cause, stage: row.stage } : failure
}

const doubts: Partial<Record<VoteView['reason'], Doubt>> = {
  probe_unproven: 'not_verified',
  // The self-check can still be pending at the confirmation deadline, because each new test gets another
  // minute for it.
  awaiting_proof: 'not_verified',
  probe_broken: 'may_be_faulty',
  fails_widely: 'may_be_faulty',
  never_passed_greylisting: 'may_be_greylisted',
  responder_not_updated: 'unknown_to_responder',
  not_joined: 'never_passed',
  on_trial: 'never_passed',
}

function factsOf(
  { cause, response }: Classification,
  { service, detail, late }: TestEvidence,
  timeoutS: number,
): CauseFacts {
  const code = cause === 'not_run' ? whyNotRun(detail) : cause
  const in_mailbox = service === 'mailbox'
  // In a mailbox check, the message may be rejected before it reaches the mailbox.
  const isAboutMessage = in_mailbox && (detail.port === undefined || detail.direction === 'outgoing')
  return {
    code,
    direction: detail.direction,
    service: isAboutMessage ? undefined : (service ?? undefined),
    stage: detail.stage,
    reason_code: detail.reason_code,
    host: detail.mx,
    response: response ?? undefined,
    is_bounce: detail.dsn_words !== undefined,
    recipient: detail.dsn_recipient,
    preferred: detail.preferred_mx && factsOfAnswer(detail.preferred_mx),
    reason: code === 'no_token' || code === 'over_limit' ? detail.reason : undefined,
    certificate_problem: detail.certificate?.problem,
    relay: detail.relay,
    relay_per_hour: detail.relay_per_hour,
    in_mailbox,
    timeout_s: detail.short_timeout_s ?? timeoutS,
    late_ms: late?.rtt_ms,
  }
}

function whyNotRun({ stage, reason_code }: ResultDetail): CauseCode {
  if (stage === 'oauth') return 'no_token'
  if (stage === forwardMailboxStage) return 'forward_mailbox_failed'
  if (stage === ownNetworkStage) return 'own_network'
  if (reason_code === 'search_unfinished') return reason_code
  if (reason_code === 'relay_cap' || reason_code === 'no_own_route') return reason_code
  return isRelayStage(stage) ? 'relay_failed' : 'not_run'
}
