/** When and how the customer is notified of an unconfirmed outage. */
import { describe, expect, test } from 'vitest'
import { isSeenByQuorum } from '../../../coordinator/core/evaluation/corroboration.ts'
import type { VoteView, VotingLocation } from '../../../coordinator/core/evaluation/evidence.ts'
import { customerNotification, type Unconfirmed } from '../../../coordinator/core/evaluation/unconfirmed.ts'
import type { CastVote } from '../../../coordinator/core/evaluation/votes.ts'

const minuteMs = 60_000
const seen: Unconfirmed = {
  opened_ms: 0,
  corroborated_ms: 0,
  unevaluated_systems: 1,
  operator_reachable: true,
  put_off_ms: null,
}

describe('the customer is notified', () => {
  test.each<[string, Partial<Unconfirmed>, 'escalation' | 'not_watched', number]>([
    ['as of any outage, when the operator has had his ten minutes', {}, 'escalation', 10],
    ['at once if the operator cannot be reached', { operator_reachable: false }, 'escalation', 0],
    [
      'an hour after the operator has said that he looks after it',
      { put_off_ms: 4 * minuteMs },
      'escalation',
      64,
    ],
    [
      'at once as a quorum sees it later, where the hour of the operator is over',
      { put_off_ms: 0, corroborated_ms: 90 * minuteMs },
      'escalation',
      90,
    ],
    ['with four mail systems that cannot be evaluated at once', { unevaluated_systems: 4 }, 'escalation', 10],
    ['with five only that his mail is not watched', { unevaluated_systems: 5 }, 'not_watched', 60],
    ['and so where no quorum saw it', { corroborated_ms: null }, 'not_watched', 60],
  ])('%s', (_, changes, kind, minutes) => {
    expect(customerNotification({ ...seen, ...changes }, 10 * minuteMs)).toEqual({
      kind,
      at_ms: minutes * minuteMs,
    })
  })
})

describe('an outage is corroborated', () => {
  const cast = (region: string, vote: VoteView['vote'], reason: VoteView['reason']): CastVote => ({
    probe_id: region,
    region,
    vote,
    reason,
    outcome: 'timeout',
    test_id: null,
    test: null,
    location: { domain: { region, asn: null, return_domain: `${region}.example` } } as VotingLocation,
  })
  const unproven = (region: string) => cast(region, 'abstain', 'probe_unproven')

  test('by a quorum with or without self-checks, unless a location passed', () => {
    expect(isSeenByQuorum([unproven('eu'), cast('us', 'fail', 'failed')], 2)).toBe(true)
    expect(isSeenByQuorum([unproven('eu'), unproven('us'), cast('ap', 'pass', 'returned')], 2)).toBe(false)
  })

  test.each(['sender_blocked', 'not_run', 'never_passed_greylisting', 'fails_widely'] as const)(
    'never by a location that abstains as %s',
    (reason) => {
      expect(isSeenByQuorum([unproven('eu'), cast('us', 'abstain', reason)], 2)).toBe(false)
    },
  )

  test('by independent locations, not by two probes in one region', () => {
    const twin = { ...unproven('eu'), probe_id: 'eu-2' }
    expect(isSeenByQuorum([unproven('eu'), twin], 2)).toBe(false)
  })
})
