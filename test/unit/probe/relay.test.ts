import { describe, expect, test } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { Allowance } from '../../../probe/relay/allowance.ts'
import { isQuotaBounce } from '../../../probe/relay/quota-bounces.ts'
import { advanceRoundTrip, beginRoundTrip, nextWakeAt } from '../../../probe/runner/round-trip.ts'
import type { Instant, RoundTrip, TestEvent } from '../../../probe/runner/round-trip-state.ts'

const at = (seconds: number): Instant => ({
  wallMs: 1_795_000_000_000 + seconds * 1000,
  monotonicMs: seconds * 1000,
})
const detail = { relay: 'relay.example' }

/** A relayed test with its slow mark at 120 s, its last self-check at 540 s and its timeout at 600 s. */
function play(...events: [seconds: number, event: TestEvent][]): RoundTrip {
  const course = {
    timeoutMs: 600_000,
    slowMs: 120_000,
    acceptEcho: false,
    kind: 'test',
    relayed: true,
  } as const
  const sent: TestEvent = {
    kind: 'sent',
    attempt: 1,
    sent: { startedAt: at(0), at: at(1), stages: [], detail },
  }
  return [[1, sent] as const, ...events].reduce(
    (state, [seconds, event]) => advanceRoundTrip(state, event, at(seconds)).state,
    beginRoundTrip(course, at(0)).state,
  )
}

const control = (startedS: number, returned = true): TestEvent => ({
  kind: 'control_ended',
  startedMs: startedS * 1000,
  returned,
})
const timer: TestEvent = { kind: 'timer' }
const bounce = (dsn_words: string): TestEvent => ({ kind: 'bounce', blocked: false, detail: { dsn_words } })
const unknownUser = bounce('550 5.1.1 User unknown')
const reply: TestEvent = { kind: 'returned', back: { at: at(601), stampAtMs: null, detail: {} } }

describe('a relayed failure', () => {
  test.each<[string, [number, TestEvent][], string | undefined]>([
    [
      'a timeout after a late control',
      [
        [545, control(540)],
        [600, timer],
      ],
      'timeout',
    ],
    [
      'a timeout after only an early control',
      [
        [125, control(120)],
        [600, timer],
      ],
      undefined,
    ],
    [
      'a timeout after one lost control',
      [
        [180, control(120, false)],
        [545, control(540)],
        [600, timer],
      ],
      'not_run',
    ],
    [
      'a timeout whose reply comes with the control',
      [
        [600, timer],
        [601, reply],
      ],
      'not_run',
    ],
    ['a bounce before any control', [[5, unknownUser]], undefined],
    [
      'a bounce and then a control',
      [
        [5, unknownUser],
        [7, control(5)],
      ],
      'bounced',
    ],
    [
      'a bounce and a control from before the test',
      [
        [5, unknownUser],
        [7, control(-1)],
      ],
      undefined,
    ],
    [
      'a bounce and a lost control',
      [
        [5, unknownUser],
        [65, control(5, false)],
      ],
      'not_run',
    ],
    [
      'a bounce and then a restart',
      [
        [5, unknownUser],
        [6, { kind: 'resume', sameBoot: true }],
      ],
      'not_run',
    ],
    [
      'a quota bounce, whatever the control does',
      [
        [3, control(2)],
        [5, bounce('Daily sending quota exceeded')],
      ],
      'not_run',
    ],
  ])('%s', (_, events, outcome) => {
    const { ending } = play(...events)
    expect(ending?.outcome).toBe(outcome)
    if (ending !== null) expect(ending.detail.relay).toBe('relay.example')
  })

  test('ends even if no self-check message is ever sent', () => {
    const wakeS = (nextWakeAt(play([5, unknownUser])) ?? 0) / 1000
    expect(wakeS).toBeLessThan(80)
    expect(play([5, unknownUser], [wakeS, timer]).ending?.outcome).toBe('not_run')
  })
})

test.each([
  ['You have reached a limit for sending mail. Your message was not sent.', true],
  ['550 5.4.5 Daily user sending limit exceeded.', true],
  ['550 5.1.8 Access denied, bad outbound sender AS(42004)', true],
  ['554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException', true],
  ['Domain example.org has exceeded the max emails per hour (200/200 (100%)) allowed.', true],
  ['552 5.2.2 Quota exceeded (mailbox for user is full)', false],
  ['452 4.2.2 The user is over quota', false],
  ['554 5.2.122 The recipient has exceeded their limit for the number of messages they can receive', false],
  ['554 5.7.1 Relay access denied', false],
])("whether a bounce is about the relay's quota: %s", (dsn_words, expected) => {
  expect(isQuotaBounce({ dsn_words })).toBe(expected)
})

test('routine tests leave a third of the allowance for confirmations, and it refills within the hour', () => {
  const allowance = new Allowance(60)
  const granted = (isRoutine: boolean, nowMs: number) =>
    Array.from({ length: 100 }).filter(() => allowance.take('acme', { isRoutine }, nowMs)).length
  expect([granted(true, 0), granted(false, 0), granted(false, hourMs / 2)]).toEqual([40, 20, 30])
})
