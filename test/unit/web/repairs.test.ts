import { expect, test } from 'vitest'
import { recentStrip } from '../../../coordinator/web/charts/recent-strip.ts'
import { nameAfter } from '../../../coordinator/web/setup/monitors/hosts.ts'
import { reduce } from '../../../coordinator/web/state/reduce.ts'
import { initialState } from '../../../coordinator/web/state/state.ts'
import { whyStillWaiting } from '../../../coordinator/web/text/first-mail.ts'
import { endedMark } from '../../../coordinator/web/text/incidents.ts'
import { at, sampleIncident, sampleMonitor, sampleResult } from '../../support/browser/web-samples.ts'

const edited = sampleMonitor({ decision: 'pending', decision_since: at(5), edit_generation: 2 })
const [{ probe_id, region } = expect.fail()] = edited.verdicts
const result = (given: Parameters<typeof sampleResult>[0]) => sampleResult({ probe_id, region, ...given })
const rejected = result({ generation: 2, outcome: 'auth', detail: { server_words: 'NO wrong password' } })

test('neither a pass of the old host nor a failure of the old password explains the wait', () => {
  const earlier = [result({ generation: 1 }), { ...rejected, generation: 1 }]
  expect(whyStillWaiting(edited, earlier, []).join()).toMatch(/^The first tests are running/)
  expect(whyStillWaiting(edited, [rejected, ...earlier.slice(0, 1)], []).join()).toMatch(/wrong password/)
})

test('a skipped login does not hide why the last one failed', () => {
  const detail = { login_skipped: 'backoff', reason: 'It was skipped.' } as const
  const skipped = result({ generation: 2, outcome: 'not_run', detail })
  expect(whyStillWaiting(edited, [rejected, skipped], []).join()).toMatch(/wrong password/)
})

test("the recent tests of a new target have none of the old one's", () => {
  const { generation: _, ...old } = result({ started_at: at(10) })
  expect(recentStrip(edited, [old], []).label).toBe('No recent tests')
})

test('an incident that a pause has closed does not say that the pause goes on', () =>
  expect(endedMark(sampleIncident({ ending: 'monitor_paused' })).meaning).toBe('Monitoring was paused.'))

test('an answer from before an edit does not bring back the old target and its status', () => {
  const saved = reduce(initialState, { type: 'monitors_loaded', monitors: [edited] })
  const old = sampleMonitor()
  const loaded = reduce(saved, { type: 'monitors_loaded', monitors: [old] })
  const events = [{ kind: 'monitor', resource: old }] as const
  expect(reduce(loaded, { type: 'events', events, nowMs: 0 }).monitors.get(old.id)).toBe(edited)
})

test.each([
  ['IMAP mail.acme.example', 'imaps://imap.acme.example:993', 'IMAP imap.acme.example'],
  ['Mail.Acme.example:993.', 'imap.acme.example', 'imap.acme.example:993.'],
  ['IMAP webmail.acme.example', 'imap.acme.example', 'IMAP webmail.acme.example'],
  ['IMAP mail.acme.example', 'imaps://ann:secret@imap.acme.example', 'IMAP mail.acme.example'],
  ['IMAP mail.acme.example', undefined, 'IMAP mail.acme.example'],
])('the name %j follows the host to %j as %j', (name, host, renamed) =>
  expect(nameAfter(name, { host: 'mail.acme.example' }, { host })).toBe(renamed),
)
