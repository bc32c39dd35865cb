/** A forward's failure counts only if the forward mailbox has had no part in it. */

import { describe, expect, test } from 'vitest'
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { claimOf } from '../../../probe/forwards/claim.ts'
import { ControlMessages } from '../../../probe/forwards/control-messages.ts'
import { readArrival } from '../../../probe/runner/match-mail.ts'
import { isAboutProbe } from '../../../probe/runner/refusal.ts'
import { advanceRoundTrip, beginRoundTrip } from '../../../probe/runner/round-trip.ts'
import type { RoundTripRules, TestEvent } from '../../../probe/runner/round-trip-state.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { makeKeys, makeTestMail, makeToken, nowMs, nowS, probe, root } from '../../support/responder/mails.ts'
import { blockedResponse, bounceOf } from '../../support/servers/forwarding-rule.ts'

const at = (seconds: number) => ({ wallMs: seconds * 1000, monotonicMs: seconds * 1000 })
type Moment = [seconds: number, event: TestEvent]

describe('a test of a forward', () => {
  const rules: RoundTripRules = {
    timeoutMs: 600_000,
    slowMs: 120_000,
    acceptEcho: true,
    forwarded: true,
    kind: 'test',
  }
  const sent: Moment = [
    1,
    { kind: 'sent', attempt: 1, sent: { startedAt: at(0), at: at(1), stages: [], detail: {} } },
  ]
  const timeout: Moment = [600, { kind: 'timer' }]
  const echo = (seconds: number): Moment => [
    seconds,
    { kind: 'echo', back: { at: at(seconds), stampAtMs: null, detail: {} } },
  ]
  const checked = (worked: boolean): Moment => [601, { kind: 'mailbox_checked', worked }]
  const report = (kind: 'bounce' | 'delayed', stage?: string): Moment => [
    5,
    { kind, blocked: false, detail: { dsn_words: 'No', ...(stage && { stage }) } },
  ]
  const refused: Moment = [
    1,
    { kind: 'failed', attempt: 1, failure: { outcome: 'refused', permanent: true, stages: [], detail: {} } },
  ]
  const endingOf = (moments: Moment[], course = rules) =>
    moments.reduce(
      (state, [seconds, event]) => advanceRoundTrip(state, event, at(seconds)).state,
      beginRoundTrip(course, at(0)).state,
    ).ending
  const outcomeOf = (moments: Moment[], course = rules) => endingOf(moments, course)?.outcome

  test.each<[string, Moment[], string | undefined]>([
    ['passes by its echo', [sent, echo(5)], 'ok'],
    ["fails at the customer's MX without asking", [refused], 'refused'],
    ['waits for the control message after a timeout', [sent, timeout], undefined],
    ['times out if the mailbox has worked', [sent, timeout, checked(true)], 'timeout'],
    ['does not count if it has not', [sent, timeout, checked(false)], 'not_run'],
    ['nor without an answer', [sent, timeout, [700, { kind: 'timer' }]], 'not_run'],
    ['nor if it arrives while it waits', [sent, timeout, echo(601), checked(true)], 'not_run'],
    ['nor after a restart', [sent, timeout, [601, { kind: 'resume', sameBoot: true }]], 'not_run'],
    ['bounces if the mailbox has worked', [sent, report('bounce'), checked(true)], 'bounced'],
    ['does not bounce otherwise', [sent, report('bounce'), checked(false)], 'not_run'],
    [
      'never counts if the mailbox refused it',
      [sent, report('bounce', 'forward_mailbox'), checked(true)],
      'not_run',
    ],
    ['or deferred it', [sent, report('delayed', 'forward_mailbox'), timeout, checked(true)], 'not_run'],
    ['is slow if the mailbox has worked', [sent, echo(300), checked(true)], 'slow'],
    ['is not slow otherwise', [sent, echo(300), checked(false)], 'not_run'],
  ])('%s', (_, moments, outcome) => expect(outcomeOf(moments)).toBe(outcome))

  test("a rejection of the customer's server stands only if control messages arrive", () => {
    const detail = { dsn_words: 'Listed', stage: 'forward_mailbox', reason_code: 'sender_refused' } as const
    const bounce: Moment = [5, { kind: 'bounce', blocked: false, detail }]
    const codeIf = (worked: boolean) => endingOf([sent, bounce, checked(worked)])?.detail.reason_code
    expect([codeIf(true), codeIf(false)]).toEqual(['sender_refused', undefined])
  })

  test("the customer's sending limit is not that of the probe's relay", () => {
    const detail = { dsn_words: '550 5.7.705 Access denied', reason_code: 'forward_not_sent' } as const
    const bounce: Moment = [5, { kind: 'bounce', blocked: false, detail }]
    const control: Moment = [7, { kind: 'control_ended', startedMs: 6000, returned: true }]
    expect(outcomeOf([sent, bounce, control, checked(true)], { ...rules, relayed: true })).toBe('bounced')
  })

  test('through a relay, it needs both kinds of control message', () => {
    const relayed = { ...rules, relayed: true } as const
    const control: Moment = [600.5, { kind: 'control_ended', startedMs: 590_000, returned: true }]
    expect(outcomeOf([sent, timeout, checked(true)], relayed)).toBeUndefined()
    expect(outcomeOf([sent, timeout, control, checked(true)], relayed)).toBe('timeout')
  })
})

describe('control messages', () => {
  function mailbox() {
    const runtime = new FakeRuntime({ monotonicMs: 0 })
    const sentS: number[] = []
    const fate = { problem: null as string | null, tookS: 1 }
    const controls: ControlMessages = new ControlMessages({
      runtime,
      send() {
        const id = String(sentS.push(runtime.monotonicMs() / secondMs))
        const { problem, tookS } = fate
        runtime.setTimer(tookS * secondMs, () => controls.ended(id, problem))
        return id
      },
    })
    const wait = (seconds: number) => runtime.advanceAsync(seconds * secondMs)
    /** For a test that ends now. */
    async function worked(lastedS: number, timeoutS = 600) {
      const sinceMs = runtime.monotonicMs()
      const answer = controls.worked({
        startedMs: sinceMs - lastedS * secondMs,
        sinceMs,
        timeoutMs: timeoutS * secondMs,
      })
      await wait(76)
      return await answer
    }
    return { controls, sentS, fate, wait, worked }
  }

  test('a thousand overdue tests share one every 15 seconds', async () => {
    const { controls, sentS, wait } = mailbox()
    for (let ms = 0; ms < 50_000; ms += 50) {
      controls.request(ms)
      await wait(0.05)
    }
    expect(sentS.map(Math.round)).toEqual([0, 15, 30, 45])
  })

  test('a lost one voids the tests around it, and is repeated until one arrives', async () => {
    const { controls, fate, wait, worked, sentS } = mailbox()
    expect(await worked(100)).toBe(true)
    fate.problem = 'lost'
    expect([await worked(100), controls.problem()]).toEqual([false, 'lost'])
    await wait(86_400)
    expect(sentS.length).toBeLessThan(320)
    fate.problem = null
    controls.forwardArrived()
    await wait(20)
    expect([await worked(10), controls.problem()]).toEqual([false, 'lost'])
    await wait(180)
    expect([await worked(600), await worked(100), controls.problem()]).toEqual([false, true, null])
  })

  test('one that has overtaken another proves nothing yet', async () => {
    const { controls, fate, wait, worked } = mailbox()
    Object.assign(fate, { problem: 'lost', tookS: 60 })
    controls.request(0)
    await wait(20)
    Object.assign(fate, { problem: null, tookS: 1 })
    expect(await worked(100)).toBe(false)
  })

  test("one monitor's short timeout voids only its own tests", async () => {
    const { controls, fate, worked } = mailbox()
    fate.tookS = 5
    expect([await worked(2, 2), await worked(600), controls.problem()]).toEqual([false, true, null])
  })
})

test("a blocked forward is the customer's policy, not a rejection of the probe", () =>
  expect(isAboutProbe('5.7.520', blockedResponse)).toBe(false))

test("a forward in our spam folder passes, and is no warning about the customer's mail", () => {
  const times = { receivedAtWallMs: nowMs, receivedAtMonotonicMs: 0 }
  const mail = { raw: Buffer.from(makeTestMail()), ...times, via: 'imap', filedAsJunk: true } as const
  const arrival = readArrival(mail, { rootX: root.x, probeX: probe.x }, () => true)
  expect(arrival).toMatchObject({ event: { kind: 'echo' } })
  expect(arrival).not.toHaveProperty('event.back.detail.filed_as_junk')
})

describe('a message in the shared mailbox', () => {
  const ofOther = makeTestMail(makeToken({ probeKey: makeKeys(), exp: nowS + 86_400 + 600 }))
  const claim = (text: string, minutes: number, arrivedMinutes = 0) =>
    claimOf(
      {
        raw: Buffer.from(text),
        receivedAtWallMs: nowMs + minutes * minuteMs,
        internalDateMs: nowMs + arrivedMinutes * minuteMs,
      },
      { rootX: root.x, probeX: probe.x },
      nowMs + minutes * minuteMs,
    )

  test("another probe's is left until well after its deadline and its arrival", () =>
    expect([
      claim(makeTestMail(), 0),
      claim(ofOther, 19),
      claim(ofOther, 21),
      claim(ofOther, 65, 60),
    ]).toEqual(['own', 'awaited', 'left_over', 'awaited']))

  test.each([
    ['ordinary mail', 'Subject: Mailscout test\r\n\r\nHello'],
    ["another installation's test", makeTestMail(makeToken({ rootKey: makeKeys(), probeKey: makeKeys() }))],
    [
      "a message about another probe's test",
      bounceOf(ofOther, { sender: 'a@b.example', recipient: 'c@d.example', response: blockedResponse }),
    ],
  ])('%s is never deleted', (_, text) => expect(claim(text, 100_000)).toBe('foreign'))
})
