/** A route's status from its tests, and the wording of its warning. */
import { describe, expect, test } from 'vitest'
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import {
  type RouteFact,
  recordOf,
  routeWarning,
  statusOf,
} from '../../../coordinator/core/monitors/mail-routes.ts'

const nowMs = Date.UTC(2026, 10, 24, 12, 3)

/**
 * Newest first. The newest was sent `agoMs` ago, and each older one an hour earlier, by another route check.
 */
function factsOf(outcomes: readonly Outcome[], agoMs = 0): [RouteFact, ...RouteFact[]] {
  const facts = outcomes.map((outcome, n) => ({
    id: `test-${n}`,
    job_id: `survey-${n}`,
    probe_id: n % 2 === 0 ? 'eu' : 'us',
    started_ms: nowMs - agoMs - n * hourMs,
    outcome,
  }))
  return facts as [RouteFact, ...RouteFact[]]
}
const never = () => null

describe('a route', () => {
  test.each<[string, Outcome[], string, hoursAgo: number | null]>([
    ['works where mail passes', ['ok'], 'ok', null],
    ['works where mail passes slowly', ['slow', 'timeout'], 'ok', null],
    ['of which one mail was lost works still', ['timeout', 'ok'], 'ok', null],
    ['of which one mail was lost and none has passed is unknown', ['timeout'], 'unknown', null],
    ['fails with two route checks in a row, since the first', ['refused', 'refused', 'ok'], 'failing', 1],
    ['fails however differently', ['timeout', 'bounced', 'unreachable', 'tls', 'dns', 'ok'], 'failing', 4],
    ['that has never worked fails as well', ['unreachable', 'unreachable'], 'failing', 1],
    ['works again with the first mail that passes', ['ok', 'refused', 'refused'], 'ok', null],
    ['of which nobody could say anything is unknown', ['not_run', 'blocked'], 'unknown', null],
    ['fails still where a probe cannot say', ['not_run', 'refused', 'not_run', 'refused'], 'failing', 3],
    [
      'does not fail by one route check and a probe that is blocked',
      ['blocked', 'refused', 'ok'],
      'ok',
      null,
    ],
    ['that defers who never passed is unknown', ['deferred', 'deferred'], 'unknown', null],
    [
      'that defers the same probe again is not greylisting',
      ['deferred', 'deferred', 'deferred', 'deferred'],
      'failing',
      1,
    ],
    [
      'that defers one probe twice and the other once is not known to fail',
      ['deferred', 'deferred', 'deferred'],
      'unknown',
      null,
    ],
  ])('%s', (_, outcomes, status, hoursAgo) => {
    const record = recordOf(factsOf(outcomes), never)
    expect(statusOf(record, nowMs)).toBe(status)
    expect(record.failing_since_ms).toBe(hoursAgo === null ? null : nowMs - hoursAgo * hourMs)
    expect(record.tested_ms).toBe(nowMs)
  })

  test('fails if it defers a probe that it accepted within 30 days', () => {
    const passed = (agoMs: number) => () => nowMs - agoMs
    expect(statusOf(recordOf(factsOf(['deferred', 'deferred']), passed(29 * dayMs)), nowMs)).toBe('failing')
    expect(statusOf(recordOf(factsOf(['deferred', 'deferred']), passed(31 * dayMs)), nowMs)).toBe('unknown')
    // Greylisting of one probe is not a failure, whatever the other has seen.
    const onlyEu = (probe: string) => (probe === 'eu' ? nowMs - dayMs : null)
    expect(statusOf(recordOf(factsOf(['deferred', 'deferred']), onlyEu), nowMs)).toBe('unknown')
  })

  test('does not count two failures from one route check', () => {
    const [first, ...rest] = factsOf(['refused', 'refused'])
    const record = recordOf([first, ...rest.map((fact) => ({ ...fact, job_id: first.job_id }))], never)
    expect(statusOf(record, nowMs)).toBe('unknown')
  })

  test.each<[agoMs: number, standing: string]>([
    [6 * hourMs, 'failing'],
    [6 * hourMs + minuteMs, 'unknown'],
  ])('is unknown after six hours without a result: %i ms', (agoMs, status) => {
    expect(statusOf(recordOf(factsOf(['refused', 'refused'], agoMs), never), nowMs)).toBe(status)
  })
})

describe('the warning about a failing route', () => {
  const seen = { mx: 'mx2.example.com', family: 'ipv6', since_ms: nowMs, region: 'eu' } as const
  test.each<[Outcome, string | null, boolean, string]>([
    [
      'refused',
      '550 5.7.1 Relay access denied.',
      true,
      'mx2.example.com over IPv6 has not accepted mail since 12:03 UTC 24 Nov, last tried from eu: 550 5.7.1 Relay access denied; mail still arrives by other routes',
    ],
    [
      'unreachable',
      null,
      false,
      'mx2.example.com over IPv6 has not accepted mail since 12:03 UTC 24 Nov, last tried from eu',
    ],
    [
      'timeout',
      '250 2.0.0 queued',
      true,
      'mx2.example.com over IPv6 has accepted mail without a reply since 12:03 UTC 24 Nov, last tried from eu: 250 2.0.0 queued; mail still arrives by other routes',
    ],
  ])('says what was observed: %s', (outcome, words, arrives, text) => {
    expect(routeWarning({ ...seen, outcome, words }, arrives)).toBe(text)
  })
})
