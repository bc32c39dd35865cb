/** Which warnings are open after tests that were rejected by policy. */
import { describe, expect, test } from 'vitest'
import type { Outcome } from '../../../common/wire/results.ts'
import { blockedWarning, findBlocked } from '../../../coordinator/core/evaluation/blocked.ts'
import type { Evidence, LocationEvidence } from '../../../coordinator/core/evaluation/evidence.ts'

/** Newest first. The tests were sent one second apart, counting from the oldest. */
const locationOf = (outcomes: Outcome[], planned = true): Evidence =>
  ({
    locations: [
      {
        ...({ probe_id: 'eu', planned } as LocationEvidence),
        tests: outcomes.map((outcome, index) => {
          const started_ms = (outcomes.length - index) * 1000
          return {
            ...({ id: `test-${outcomes.length - index}` } as LocationEvidence['tests'][number]),
            started_ms,
            outcome,
          }
        }),
      },
    ],
  }) as unknown as Evidence

const status = { eu: { since_ms: 7, test_id: 'older' } }

describe('a location', () => {
  test.each<[string, Record<string, { since_ms: number; test_id: string }>, Evidence, object, string[]]>([
    [
      'that is refused is blocked',
      {},
      locationOf(['blocked', 'ok']),
      { eu: { since_ms: 2000, test_id: 'test-2' } },
      ['sender_blocked'],
    ],
    [
      'that is refused again stays so since the first',
      status,
      locationOf(['blocked']),
      { eu: { since_ms: 7, test_id: 'test-1' } },
      [],
    ],
    ['that fails otherwise stays blocked', status, locationOf(['timeout', 'not_run']), status, []],
    ['that has no test yet stays blocked', status, locationOf([]), status, []],
    [
      'that was refused before a failure is blocked',
      {},
      locationOf(['timeout', 'blocked']),
      { eu: { since_ms: 1000, test_id: 'test-1' } },
      ['sender_blocked'],
    ],
    ['whose mail passes is not', status, locationOf(['ok', 'blocked']), {}, ['block_ended']],
    [
      'whose mail passes slowly is not',
      status,
      locationOf(['timeout', 'slow', 'blocked']),
      {},
      ['block_ended'],
    ],
    ['that tests no longer is not', status, locationOf(['blocked'], false), {}, ['block_ended']],
    ['that is only a substitute is not reported', {}, locationOf(['blocked'], false), {}, []],
  ])('%s', (_, before, evidence, blocked, effects) => {
    const found = findBlocked(before, evidence)
    expect([found.blocked, found.effects.map(({ kind }) => kind)]).toEqual([blocked, effects])
    expect(findBlocked(found.blocked, evidence)).toEqual({ blocked, effects: [] })
  })
})

test('a warning omits unknown details', () => {
  expect(blockedWarning({ region: 'eu', sender: null, server: null, words: null })).toBe(
    'the mail server rejects our probe in eu by policy. These tests count only if all locations are rejected: allowlist our probe and the IP address in the SMTP response',
  )
})
