/** A test times out in an IMAP mailbox only after a finished search. */
import { expect, test } from 'vitest'
import { causeOfTest } from '../../../coordinator/core/incidents/cause.ts'
import { Searches } from '../../../probe/inbox/searches.ts'
import { advanceRoundTrip, beginRoundTrip, nextWakeAt } from '../../../probe/runner/round-trip.ts'
import type { RoundTripRules, TestEvent } from '../../../probe/runner/round-trip-state.ts'

type Moment = [seconds: number, event: TestEvent]
const at = (seconds: number) => ({ wallMs: seconds * 1000, monotonicMs: seconds * 1000 })
const rules: RoundTripRules = {
  timeoutMs: 600_000,
  slowMs: 120_000,
  searchAfterMs: 110_000,
  acceptEcho: false,
  kind: 'test',
}
const sent: Moment = [
  1,
  { kind: 'sent', attempt: 1, sent: { startedAt: at(0), at: at(1), stages: [], detail: {} } },
]
const timer = (seconds: number): Moment => [seconds, { kind: 'timer' }]
const searched = (isFinished: boolean, seconds = 602): Moment => [seconds, { kind: 'searched', isFinished }]
const listedAt = (seconds: number): Moment => [
  601,
  { kind: 'returned', back: { at: at(seconds), stampAtMs: null, detail: {} } },
]
const after = (moments: Moment[], course = rules) =>
  [sent, ...moments].reduce(
    (state, [seconds, event]) => advanceRoundTrip(state, event, at(seconds)).state,
    beginRoundTrip(course, at(0)).state,
  )

test.each<[string, Moment, string | undefined]>([
  ['waits for the search', timer(601), undefined],
  ['times out after it', searched(true), 'timeout'],
  ['does not count if it is unfinished', searched(false), 'not_run'],
  ['or never ends', timer(665), 'not_run'],
  ['or the probe restarts', [601, { kind: 'resume', sameBoot: true }], 'not_run'],
  ['passes by a reply from the backlog', listedAt(5), 'ok'],
  ['does not count by one that may have been in time', listedAt(601), 'not_run'],
])('at its deadline, a test %s', (_, moment, outcome) =>
  expect(after([timer(600), moment]).ending?.outcome).toBe(outcome),
)

test("the short timeout applies unless the search finds the follow-up's reply", () => {
  const quick = { ...rules, followUp: { overdueS: 60, sendS: 60, waitS: 60, timeoutS: 120 } }
  const overdue = [timer(60), timer(120)]
  expect(after([...overdue, searched(true, 125)], quick).ending?.detail.short_timeout_s).toBe(120)
  const goesOn = after([...overdue, [121, { kind: 'follow_up_ended' }], searched(true, 125)], quick)
  expect([goesOn.ending, nextWakeAt(goesOn)]).toEqual([null, 540_000])
})

test('the alert says what arrived instead', () => {
  const { ending } = after([[5, { kind: 'uncounted', what: 'only_quote' }], timer(600), searched(true)])
  const { text } = causeOfTest({ ...(ending ?? expect.unreachable()), late: null }, 600)
  expect(text).toMatch(/not back in 10 min, only a message that quotes it/)
})

test('thousands of tests share a search, but not one that has begun', async () => {
  const searches = new Searches()
  const answers = new Set(Array.from({ length: 5000 }, () => searches.request()))
  searches.begin(0)
  const later = searches.request()
  searches.end(100, undefined)
  expect(searches.dueMs).toBe(1100)
  searches.abandon()
  expect(await Promise.all([...answers, later])).toEqual([true, false])
})

test('unfinished searches are repeated, and are a problem once that lasts', () => {
  const searches = new Searches()
  searches.end(0, 'flood')
  expect([searches.lastingProblem, searches.dueMs]).toEqual([undefined, 30_000])
  searches.end(120_000, 'flood')
  expect(searches.lastingProblem).toBe('flood')
  searches.end(150_000, undefined)
  expect([searches.lastingProblem, searches.dueMs]).toEqual([undefined, Number.POSITIVE_INFINITY])
})

test('a self-check fails if the search is unfinished', () =>
  expect(after([timer(600), searched(false)], { ...rules, kind: 'control' }).ending?.outcome).toBe('timeout'))
