/**
 * Checks the vote table in docs/internals/votes.md against the code. The first matching row
 * decides.
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { LocationEvidence, VoteView } from '../../coordinator/core/evaluation/evidence.ts'
import {
  type FailureCircumstances,
  type TestFact,
  verdictOf,
} from '../../coordinator/core/evaluation/verdict.ts'
import { castVote } from '../../coordinator/core/evaluation/votes.ts'
import { defaultRules } from '../support/evaluation/setting.ts'
import { inbox } from '../support/evaluation/steps.ts'

const nowMs = Date.UTC(2026, 10, 23, 12)
const ago = (seconds: number): number => nowMs - seconds * 1000
const sinceMs = ago(7200)

/** A test that was just lost, at a probe known to be healthy, with no re-test required. */
type Situation = {
  test: TestFact | null
  location: Partial<LocationEvidence>
  suspected: boolean
} & FailureCircumstances
const lost: TestFact = {
  id: 'lost',
  cause: 'slot',
  attempt: 1,
  first_test_id: null,
  outcome: 'timeout',
  started_ms: ago(601),
  finished_ms: ago(1),
  steps: inbox.works,
}
const proven: Situation = { test: lost, location: {}, suspected: false }

const ended =
  (changes: Partial<TestFact>) =>
  (situation: Situation): Situation => ({
    ...situation,
    test: situation.test && { ...situation.test, ...changes },
  })
const known =
  (changes: Partial<LocationEvidence>) =>
  (situation: Situation): Situation => ({ ...situation, location: { ...situation.location, ...changes } })
const longAgo = ended({
  started_ms: ago(1200 + 600 + 60 + 180 + 601),
  finished_ms: ago(1200 + 600 + 60 + 180 + 1),
})
const aMinuteAgo = ended({ started_ms: ago(700), finished_ms: ago(60) })
const onTrial = known({ joined_ms: null })
const unproven = ended({ steps: inbox.unknown })

/** For each row's reason, the change that makes the row apply. */
const situations: Record<VoteView['reason'], (situation: Situation) => Situation> = {
  no_test_yet: (situation) => ({ ...situation, test: null }),
  stale: longAgo,
  returned: ended({ outcome: 'ok' }),
  returned_slow: ended({ outcome: 'slow' }),
  not_run: ended({ outcome: 'not_run' }),
  probe_broken: ended({ steps: inbox.impaired }),
  sender_blocked: ended({ outcome: 'blocked' }),
  never_passed_greylisting: (situation) =>
    known({ passed_ms: null })(ended({ outcome: 'deferred' })(situation)),
  responder_not_updated: (situation) =>
    known({ joined_ms: null, address_since_ms: ago(1) })({ ...situation, has_responder: true }),
  not_joined: (situation) => onTrial({ ...situation, is_last_resort: false }),
  on_trial: (situation) => onTrial(aMinuteAgo({ ...situation, is_last_resort: true })),
  fails_widely: ended({ steps: inbox.contradicted }),
  awaiting_proof: unproven,
  probe_unproven: (situation) => unproven(aMinuteAgo(situation)),
  retest_awaited: (situation) => ({ ...situation, suspected: true }),
  failed: (situation) => situation,
}
/** Mutually exclusive: a test has only one of these. */
const outcomes = ['returned', 'returned_slow', 'not_run', 'sender_blocked', 'never_passed_greylisting']
const ages = ['stale', 'on_trial', 'awaiting_proof']
const waits = ['stale', 'probe_unproven', 'awaiting_proof']

function voteOn({ test: latest, location, suspected, ...circumstances }: Situation): string {
  const evidence: LocationEvidence = {
    probe_id: 'eu',
    region: 'eu',
    domain: { region: 'eu', asn: null, return_domain: 'eu.example' },
    planned: true,
    lost: false,
    assigned_ms: sinceMs,
    overdue: [],
    slot_started_ms: null,
    connected_ms: null,
    passed_ms: ago(86_400),
    address_since_ms: null,
    joined_ms: 0,
    monitors_held: 1,
    tests: latest === null ? [] : [latest],
    ...location,
  }
  const tests = evidence.tests.map((one) => ({ ...one, ...verdictOf(one, evidence, nowMs, circumstances) }))
  const { vote, reason } = castVote(
    { ...evidence, tests },
    sinceMs,
    { rules: defaultRules, nowMs },
    () => suspected,
  )
  return `${vote} ${reason}`
}

const notification = readFileSync(join(import.meta.dirname, '../../docs/internals/votes.md'), 'utf8')
const rows = [...notification.matchAll(/^\| .+ \| (pass|fail|abstain|missing) \| `(\w+)` \|$/gm)].map(
  ([, vote = '', reason = '']) => ({
    vote,
    reason: reason as VoteView['reason'],
  }),
)

describe('the vote table', () => {
  test('has a row for every vote reason, and no other', () => {
    expect(rows.map(({ reason }) => reason).toSorted()).toEqual(Object.keys(situations).toSorted())
  })

  test.each(rows)('$vote $reason', ({ vote, reason }) => {
    expect(voteOn(situations[reason](proven))).toBe(`${vote} ${reason}`)
  })

  const pairs = rows.flatMap((first, index) => rows.slice(index + 1).map((second) => ({ first, second })))
  const exclude = (group: string[], { first, second }: (typeof pairs)[number]) =>
    group.includes(first.reason) && group.includes(second.reason)
  test.each(pairs.filter((pair) => ![outcomes, ages, waits].some((group) => exclude(group, pair))))(
    '$first.reason is listed above $second.reason and wins if both apply',
    ({ first, second }) => {
      expect(voteOn(situations[first.reason](situations[second.reason](proven)))).toBe(
        `${first.vote} ${first.reason}`,
      )
    },
  )
})
