import { systemRuntime, uuidv7 } from '../../common/runtime.ts'
import type { TestResult } from '../../common/wire/results.ts'
import { uptimeOf } from '../support/uptime.ts'

/** The result of a slot whose mail came back, as large as a real one. */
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
