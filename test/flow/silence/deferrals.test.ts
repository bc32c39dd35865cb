/** Which deferrals are waited out, and what a monitor shows meanwhile. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { isoTime, minuteMs } from '../../../common/durations.ts'
import type { AttemptNote } from '../../../common/wire/results.ts'
import { ingestBatch } from '../../../coordinator/flow/ingest/ingest.ts'
import { type Host, startHost, startMs } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import { uuidOf } from '../../support/probe/plans.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

async function begin(settings: object) {
  const story = await Story.begin(host, ['eu', 'us'])
  const { monitors } = await story.onboard('Acme', [{ name: 'Mail', vantages: 2, ...settings }])
  await story.pass(5, 5)
  const { id } = monitors[0]
  return { story, id, shown: () => story.ask('GET', `monitors/${id}`) }
}

const minuteOf = (time: string) => (Date.parse(time) - startMs) / minuteMs
const smtp = { host: 'mail.example', address: 'ann@mail.example' }
const submission = { ...smtp, port: 587, tls: 'starttls', auth: { user: 'ann', password: 'secret' } }

test.each([
  ['451 4.7.1 Ratelimit', 'after a login', 11, submission],
  ['450 4.2.0 Greylisted', 'after a login', 28, submission],
  ['451 4.7.1 Ratelimit', 'without a login', 16, smtp],
  ['451 4.7.1 Service unavailable - try again later', 'from a dead milter', 11, smtp],
])('%s %s: the alert comes in minute %i', async (server_words, _, alertMinute, target) => {
  const { story, shown } = await begin({ kind: 'smtp', target, mode: 'seed', retest_wait_s: 60 })
  const failure = { outcome: 'deferred', detail: { stage: 'rcpt', server_words } }
  Object.assign(story.serverOf('mail.example'), { isUp: false, failure })
  expect(await story.pass(5, 5)).toEqual([])
  const { current_failure } = await shown()
  const messages = [...(await story.pass(2)), ...(await story.pass(16, 4))]
  const greylisting = alertMinute > 11
  expect(messages).toEqual([expect.stringContaining(`${alertMinute} Acme: DOWN`)])
  expect(current_failure).toMatchObject({ greylisting, text: expect.stringContaining(server_words) })
  expect(minuteOf(current_failure.alerts_at) - alertMinute).toSatisfy((more: number) => more >= 0 && more < 3)
  expect((await shown()).current_failure).toBeNull()
})

const refused = {
  outcome: 'unreachable',
  detail: { stage: 'connect', mx: 'mx.mail.example', reason_code: 'connection_refused' },
} as const

async function beginRoundTrip() {
  const begun = await begin({ kind: 'roundtrip', target: { address: 'scout@mail.example' }, mode: 'seed' })
  await begun.story.step(0.01)
  const test = { test_id: uuidOf(1), monitor_id: begun.id, started_at: host.now.wallMs }
  const report = async (...failures: AttemptNote['failure'][]) => {
    const attempts = failures.map((failure) => ({ ...test, failure }))
    for (const probe of begun.story.probes.slice(0, 1))
      expect(await ingestBatch(host.api.context, probe, { ...probe.batchOf([]), attempts })).toEqual([])
    await begun.story.work.runQueues()
  }
  return { ...begun, report, startedMs: test.started_at }
}

test('a refused connection shows while its test still retries, and changes nothing else', async () => {
  const { story, shown, report, startedMs } = await beginRoundTrip()
  await story.admin`delete from jobs`
  await report(refused)
  expect(await shown()).toMatchObject({
    decision: 'up',
    current_failure: {
      since: isoTime(startedMs),
      text: expect.stringContaining('connection refused by mx.mail.example'),
      regions: ['eu'],
      greylisting: false,
    },
  })
  expect([story.delivered.length, (await story.admin`select from jobs`).length]).toEqual([0, 0])
  await report(refused, null)
  expect((await shown()).current_failure).toBeNull()
})

test('it ends with a later result, if the probe could not say that it was over', async () => {
  const { story, shown, report } = await beginRoundTrip()
  await report(refused)
  await story.pass(5, 5)
  expect((await shown()).current_failure).toBeNull()
})
