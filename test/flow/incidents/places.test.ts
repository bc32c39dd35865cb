/** Every failure stage, from the probes' reports to the incident, the API and the SMS. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Outcome, ResultDetail, TestResult } from '../../../common/wire/results.ts'
import { failureStages } from '../../../coordinator/core/incidents/failure-table.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

type Seen = { outcome: Outcome; detail?: ResultDetail; lateStampMs?: number }

const mx = 'mx.example'
const taken: ResultDetail = { server_words: '250 2.0.0 Ok: queued as 4F1', mx }
const lateS = 700

/** What both probes report, the expected text, and that of the SMS if it differs. */
const cases: [(typeof failureStages)[number], Seen, string, string?][] = [
  ['name_resolution', { outcome: 'dns' }, 'no mail server found in DNS'],
  ['connection', { outcome: 'unreachable', detail: { stage: 'connect', mx } }, 'no connection to mx.example'],
  [
    'tls',
    { outcome: 'tls', detail: { server_words: '454 4.7.0 TLS not available', mx } },
    'no TLS: 454 4.7.0 TLS not available (mx.example)',
    'TLS handshake failed: "454 4.7.0 TLS not available" (mx.example)',
  ],
  [
    'refused',
    { outcome: 'refused', detail: { server_words: '550 5.1.1 no such user', mx } },
    'test address vanished: 550 5.1.1 no such user (mx.example); other mail may work',
    'test address vanished, other mail may work: "550 5.1.1 no such user"',
  ],
  [
    'deferred',
    { outcome: 'deferred', detail: { server_words: '452 4.3.1 disk full', mx } },
    'incoming mail deferred: 452 4.3.1 disk full (mx.example)',
    'mail deferred: "452 4.3.1 disk full" (mx.example)',
  ],
  [
    'accepted_then_lost',
    { outcome: 'timeout', detail: taken },
    'mail accepted, not back in 10 min: 250 2.0.0 Ok: queued as 4F1 (mx.example)',
    'mail accepted, not back in 10 min: "250 2.0.0 Ok: queued as 4F1"',
  ],
  ['responder_silent', { outcome: 'echo', detail: taken }, 'mail came back, but not through the responder'],
  [
    'returned_late',
    { outcome: 'timeout', detail: taken, lateStampMs: 600_000 },
    'mail came back late, after 11 min 40 s',
    'mail came back late, took 11 min 40 s',
  ],
  [
    'return_leg',
    { outcome: 'timeout', detail: taken, lateStampMs: 500 },
    'reply delayed on its way back, after 11 min 40 s',
    'outgoing mail is late, took 11 min 40 s',
  ],
]

/** A monitor with earlier replies and known clock offsets. */
async function watchedFor(hours: number): Promise<WatchedMonitor> {
  const monitor = await WatchedMonitor.create(api, { settings: { name: 'Acme' } })
  for (const region of ['eu', 'us']) {
    const runs = Array.from({ length: hours }, (_, hour) => {
      const run = monitor.result({ outcome: 'ok', agoS: (hour + 1) * 3600, tookS: 1, cause: 'open' })
      const known = {
        sent_at: run.started_at + 100,
        rtt_ms: 1000,
        clock_offset_ms: 0,
        detail: { clock_error_ms: 8 },
      }
      return { ...run, ...known, stamp_at: run.started_at + 500 }
    })
    await monitor.report(region, runs)
  }
  await monitor.evaluate()
  return monitor
}

/** Reports a probe's result, and any late reply to it. */
async function tell(
  monitor: WatchedMonitor,
  region: string,
  seen: Seen,
  told: Partial<ResultSpec> & { agoS: number },
): Promise<void> {
  const { outcome, detail = {}, lateStampMs } = seen
  const known = { clock_offset_ms: 0, detail: { ...detail, clock_error_ms: 8 } }
  const result: TestResult = monitor.result({ outcome, ...known, ...told })
  const { id, started_at, sent_at } = result
  const late = {
    test_id: id,
    monitor_id: monitor.id,
    returned_at: started_at + lateS * 1000,
    rtt_ms: lateS * 1000,
    stamp_at: (sent_at ?? started_at) + (lateStampMs ?? 0),
  }
  await monitor.report(region, [result], { lates: lateStampMs === undefined ? [] : [late] })
}

async function toldOf(monitor: WatchedMonitor) {
  const [incident, ...more] = await monitor.incidents()
  expect(more).toEqual([])
  const shown = (await api.operator('GET', `/v1/incidents/${incident?.id}`)).body
  const [notification] = await monitor.pages()
  return {
    kind: shown.kind,
    outcome: shown.cause.outcome,
    place: shown.cause.place,
    text: shown.cause.text,
    sms: notification?.text,
  }
}

test.each(cases)('%s', async (place, seen, text, short = text) => {
  const monitor = await watchedFor(3)
  await tell(monitor, 'eu', seen, { agoS: 1600, cause: 'open' })
  await monitor.evaluate()
  await tell(monitor, 'us', seen, { agoS: 900, ...(await monitor.job('us')) })
  await tell(monitor, 'eu', seen, { agoS: 900, cause: 'retest', attempt: 2 })
  await monitor.evaluate()
  const sms = expect.stringMatching(
    /^DOWN Acme \(customer\.example\): .* 2 of 3 locations.*\. Last OK \d\d:\d\d UTC \d+ \w+\. Ack Code \w{4}$/,
  )
  const told = await toldOf(monitor)
  expect(told).toEqual({ kind: 'down', outcome: seen.outcome, place, text, sms })
  expect(told.sms).toContain(`: ${short}`)
})

test('our_side', async () => {
  const monitor = await watchedFor(1)
  await monitor.becomeUnconfirmed(() => api.admin`update probes set contradicted = 50, monitors_held = 50`)
  const told = await toldOf(monitor)
  const text = expect.stringMatching(
    /^probe may be faulty: mail accepted, .*; not counted: probe eu .*; no results from probes ap .*, us /,
  )
  const sms = expect.stringMatching(/^UNCONFIRMED Acme .*: probe may be faulty: mail accepted, /)
  expect(told).toEqual({ kind: 'unconfirmed', outcome: 'timeout', place: 'our_side', text, sms })
})

test('every failure stage has a test case', () => {
  expect(new Set([...cases.map(([place]) => place), 'our_side'])).toEqual(new Set(failureStages))
})
