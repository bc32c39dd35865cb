import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { startUptimeOf, uptimeOf } from '../../support/evaluation/uptime.ts'

/** A passing scheduled result of realistic size. */
export function passedTest(monitor_id: string, slot: number, startedMs: number): TestResult {
  return {
    id: uuidv7(systemRuntime),
    monitor_id,
    generation: 1,
    cause: 'slot',
    job_id: null,
    attempt: 1,
    first_test_id: null,
    slot,
    slot_at: startedMs,
    started_at: startedMs,
    sent_at: startedMs + 40,
    returned_at: startedMs + 900,
    finished_at: startedMs + 901,
    outcome: 'ok',
    rtt_ms: 900.25,
    stages: ['connect', 'banner', 'ehlo', 'starttls', 'tls', 'ehlo2', 'mail', 'rcpt', 'data', 'accept'].map(
      (name) => ({
        name,
        ms: 3.5,
      }),
    ),
    stamp_at: startedMs + 450,
    clock_offset_ms: 0.4,
    ...uptimeOf(startedMs, startedMs + 901),
    detail: {
      mx: 'mx.customer.example',
      address: '192.0.2.1',
      attempts: 1,
      via: 'smtp',
      responder_version: '0.1.0',
    },
  }
}

/** The same test, rejected at once by the server at this address. */
export const failedTest = (passed: TestResult, address: string): TestResult => ({
  ...passed,
  outcome: 'refused',
  sent_at: null,
  returned_at: null,
  rtt_ms: null,
  stamp_at: null,
  stages: [],
  finished_at: passed.started_at,
  ...uptimeOf(passed.started_at, passed.started_at),
  detail: {
    mx: `mx-${address}.example`,
    address,
    stage: 'rcpt',
    server_words: '550 5.3.0 mail system failure',
  },
})

export const passedSelfCheck = (startedMs: number) => ({
  id: uuidv7(systemRuntime),
  reference: 'echo@reference.example',
  outcome: 'ok' as const,
  rtt_ms: 1,
  started_at: startedMs,
  returned_at: startedMs,
  finished_at: startedMs,
  ...startUptimeOf(startedMs),
})
