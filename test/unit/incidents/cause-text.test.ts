import { expect, test } from 'vitest'
import { causeBrief } from '../../../coordinator/core/incidents/cause-brief.ts'
import type { CauseFacts } from '../../../coordinator/core/incidents/cause-facts.ts'
import { causeText } from '../../../coordinator/core/incidents/cause-text.ts'

const unreachable: CauseFacts = { code: 'no_connection', stage: 'connect', host: 'mx1' }

test.each([
  ['connection_refused', 'connect', 'connection refused by mx1'],
  ['connection_reset', 'connect', 'connection reset by mx1'],
  ['no_route', 'connect', 'no route to mx1'],
  ['timed_out', 'connect', 'timed out connecting to mx1'],
  ['session_failed', 'connect', 'no connection to mx1'],
  ['timed_out', 'rcpt', 'timed out at rcpt (mx1)'],
  ['greeting_unfinished', 'banner', 'timed out at banner (mx1)'],
  ['connection_reset', 'rcpt', 'connection lost at rcpt (mx1)'],
] as const)('%s at %s is "%s"', (reason_code, stage, text) =>
  expect(causeText({ ...unreachable, reason_code, stage })).toBe(text),
)

test('a failed connection does not repeat a server that is already named', () => {
  expect(causeBrief(unreachable, 'mx1')?.forms[0]).not.toContain('mx1')
  expect(causeBrief(unreachable, 'mx2')?.forms[0]).toContain('mx1')
})

test('the relay cap is named', () =>
  expect(causeText({ code: 'relay_cap', relay_per_hour: 6 })).toBe(
    'tests skipped at the relay cap of 6 messages an hour',
  ))
