/** What keeps a failure from being confirmed right now, read from the rounds that evaluation decides by. */

import { endsWithoutOutage, evaluateRounds, failureHoldEndsMs, type RoundResult } from './confirmation.ts'
import { loginRetryMs } from './confirmation-jobs.ts'
import { openConfirmation } from './confirmation-round.ts'
import { isPaused, readMoment } from './evaluate.ts'
import type { Confirmation, Evidence, Moment, MonitorRules, MonitorState, QuorumRecord } from './evidence.ts'
import { regionsOf } from './failure-domain.ts'
import { lastGoodMs } from './incident-opening.ts'
import { quorumFails } from './quorum.ts'
import { recordQuorum } from './quorum-record.ts'
import { afterClockSetBack } from './rewind.ts'
import {
  type CastVote,
  decideWithoutAbsent,
  isLocationGone,
  sawFailure,
  tallyVotes,
  testsSince,
  votesSince,
} from './votes.ts'

export const awaitedKinds = [
  'retest',
  'result',
  'self_check',
  'lasting_failure',
  'more_failures',
  'more_locations',
] as const

/** `due_ms`: when the re-test starts, or when the failure will have lasted long enough. */
type Awaited = { kind: (typeof awaitedKinds)[number]; regions: string[]; due_ms: number | null }

export type QuorumProgress = {
  record: QuorumRecord
  /** Empty if the votes suffice, and only their evaluation is still to come. */
  awaited: Awaited[]
  /** Null between confirmations, as while one location keeps failing. */
  round: { since_ms: number; last_good_ms: number | null; deadline_ms: number } | null
}

/** What a failure's confirmation is waiting for. Null if nothing fails, or the outage is confirmed. */
export function quorumProgress(
  stored: MonitorState,
  rules: MonitorRules,
  evidence: Evidence,
  nowMs: number,
): QuorumProgress | null {
  const state = afterClockSetBack(stored, nowMs)
  if (!state.watched || isPaused(state) || state.decision === 'down') return null
  const { moment } = readMoment(state, rules, evidence, nowMs)
  const confirmation = state.suspicion ?? openConfirmation(state, moment)
  if (confirmation !== null) {
    const { substituted, first, others } = evaluateRounds(state, confirmation, moment)
    // Of the open rounds, evaluation continues with the first or else the latest.
    const rounds = [first, ...others.toReversed()]
    const shown =
      rounds.find(({ isDown }) => isDown) ?? rounds.find(({ result }) => !endsWithoutOutage(result))
    if (shown !== undefined)
      return {
        record: recordQuorum(shown.round, shown.votes, rules),
        awaited: awaitedIn(shown, rounds, substituted.moment),
        round: {
          since_ms: shown.round.since_ms,
          last_good_ms: lastGoodMs(moment, shown.round.since_ms),
          deadline_ms: shown.deadlineMs,
        },
      }
  }
  const votes = votesSince(0, moment)
  if (!votes.some(sawFailure)) return null
  return {
    record: recordQuorum(null, votes, rules),
    awaited: [passesAmong(votes) ?? unusableAmong(votes, moment)],
    round: null,
  }
}

function awaitedIn(
  { round, votes, held, isDown }: RoundResult,
  rounds: RoundResult[],
  moment: Moment,
): Awaited[] {
  if (isDown) return []
  const { rules } = moment
  const missing = votes.filter(
    (cast) => cast.vote === 'missing' && !cast.location.lost && !isLocationGone(cast, moment),
  )
  const awaited = [...Map.groupBy(missing, ({ reason }) => kindByReason[reason] ?? 'result')].map(
    ([kind, casts]): Awaited => ({
      kind,
      regions: regionsOf(casts),
      due_ms: kind === 'retest' ? Math.min(...casts.map((cast) => retestMs(cast, round, moment))) : null,
    }),
  )
  const holdEndsMs = Math.min(...rounds.flatMap(failureHoldEndsMs(rules)))
  // A re-test at the end of the hold also shows that the failure has lasted.
  if (held && !awaited.some(({ due_ms }) => (due_ms ?? 0) >= holdEndsMs))
    awaited.push({ kind: 'lasting_failure', regions: [], due_ms: holdEndsMs })
  const atWorst = votes.map((cast): CastVote => (missing.includes(cast) ? { ...cast, vote: 'fail' } : cast))
  if (awaited.length > 0 && quorumFails(tallyVotes(atWorst), rules.quorum)) return awaited
  const passes = passesAmong(votes)
  const unusable = unusableAmong(votes, moment)
  if (passes === null) return [...awaited, unusable]
  // The passes settle it, unless the locations that are gone could have outvoted them.
  return decideWithoutAbsent(atWorst, rules.quorum) === 'open' ? [passes, unusable] : [passes]
}

const kindByReason: Partial<Record<CastVote['reason'], Awaited['kind']>> = {
  retest_awaited: 'retest',
  awaiting_proof: 'self_check',
}

/** It counts from the first failure: tests in between do not postpone it. */
function retestMs(cast: CastVote, confirmation: Confirmation, { rules, nowMs }: Moment): number {
  const first = testsSince(cast.location, confirmation.since_ms).findLast(({ verdict }) => verdict === 'fail')
  return (
    loginRetryMs(cast, { confirmation, rules }) ?? (first?.finished_ms ?? nowMs) + rules.retest_wait_s * 1000
  )
}

function passesAmong(votes: readonly CastVote[]): Awaited | null {
  const passing = votes.filter(({ vote }) => vote === 'pass')
  return passing.length === 0 ? null : { kind: 'more_failures', regions: regionsOf(passing), due_ms: null }
}

function unusableAmong(votes: readonly CastVote[], moment: Moment): Awaited {
  const unusable = votes.filter((cast) => cast.vote === 'abstain' || isLocationGone(cast, moment))
  return { kind: 'more_locations', regions: regionsOf(unusable), due_ms: null }
}
