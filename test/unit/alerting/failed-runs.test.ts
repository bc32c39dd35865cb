import { expect, test } from 'vitest'
import { type LiveSubject, withoutSuspects } from '../../../coordinator/core/alerting/failed-runs.ts'

/** `a1x`: incident x of monitor 1 of customer a. */
const subject = (id: string, failed: readonly string[]): LiveSubject => ({
  id,
  customer_id: id.slice(0, 1),
  monitor_id: id.slice(0, 2),
  mail_system_id: null,
  server: '192.0.2.1',
  server_name: null,
  is_warning: false,
  was_unconfirmed: false,
  has_failed: failed.includes(id),
})

test.each([
  ['nothing has failed', 'a1x', [], false, 'a1x a1y a2x b1x'],
  ['another subject has failed', 'a1x', ['b1x'], false, 'a1x a1y a2x'],
  ['it is the retry of a failed subject', 'b1x', ['b1x'], false, 'a1x a1y a2x b1x'],
  ['the group has just thrown', 'a1x', [], true, 'a1x a1y'],
  ['an edit has just thrown', '', [], true, ''],
])('the subjects of a run if %s', (_when, wanted, failed, isIsolated, expected) => {
  const live = ['a1x', 'a1y', 'a2x', 'b1x'].map((id) => subject(id, failed))
  const ids = withoutSuspects(live, new Set([wanted]), isIsolated).map(({ id }) => id)
  expect(ids.join(' ')).toBe(expected)
})
