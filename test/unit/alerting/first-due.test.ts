/** From when a notification's delay counts. */
import { expect, test } from 'vitest'
import { firstDueMs } from '../../../coordinator/core/alerting/first-due.ts'
import type { AlertSubject, NotificationEntry } from '../../../coordinator/core/alerting/inputs.ts'

type Case = { step?: [dueMs: number, isHeld: boolean]; runDueMs?: number; log?: Partial<NotificationEntry>[] }
const failed = { state: 'failed', written_ms: 50, first_due_ms: 10 } as const

test.each<[string, Case, number]>([
  ['a step of a late run', { step: [70, false], runDueMs: 40 }, 70],
  ['a step that earlier runs left waiting', { step: [20, false], runDueMs: 99 }, 99],
  ['a step after the mass-outage hold', { step: [20, true], runDueMs: 99 }, 20],
  ['an alert that is written again after a failure', { log: [failed] }, 10],
  ['a new round after a delivery', { log: [failed, { state: 'sent', written_ms: 60 }] }, 100],
  ['an alert after one that was no longer wanted', { log: [{ state: 'cancelled', written_ms: 60 }] }, 100],
  ['an alert after a failure at another destination', { log: [{ ...failed, address: 'ben' }] }, 100],
])('%s', (_, { step, runDueMs = 100, log = [] }, expected) => {
  const entries = log.map((entry) => ({ kind: 'down', address: 'ann', ...entry }))
  const subject = { id: 'i', warning: null, log: entries } as AlertSubject
  const steps = new Map(step && [['ann', { due_ms: step[0], is_held: step[1] }]])
  const run = {
    now_ms: 100,
    due_ms: runDueMs,
    cancelled: new Set<string>(),
    stepsDue: new Map([['i', steps]]),
  }
  expect(firstDueMs({ subject, kind: 'down' }, 'ann', run)).toBe(expected)
})

test('WAS DOWN was due when the DOWN was that never got through', () => {
  const log = [{ kind: 'down', address: 'ann', ...failed }]
  const subject = { id: 'i', warning: null, log, end: { at_ms: 90 }, progress: {} } as unknown as AlertSubject
  const run = { now_ms: 100, due_ms: 90, cancelled: new Set<string>(), stepsDue: new Map() }
  expect(firstDueMs({ subject, kind: 'past' }, 'ann', run)).toBe(10)
})
