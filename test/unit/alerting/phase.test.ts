import { expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { maintenanceStatus } from '../../../coordinator/core/alerting/holds.ts'
import type { IncidentSubject, Policy, RunInput } from '../../../coordinator/core/alerting/inputs.ts'
import { phaseOf } from '../../../coordinator/core/alerting/phase.ts'
import { planAlerts } from '../../../coordinator/core/alerting/plan.ts'
import { Recipients } from '../../../coordinator/core/alerting/recipients.ts'
import { notificationFactsOf } from '../../../coordinator/core/alerting/wording.ts'
import { nowMs, outage, phone, policy, runOf } from '../../support/alerting/engine-input.ts'

const patient: Policy = { ...policy, steps: [{ after_s: 600, contact_ids: ['ann'] }] }
const mass_outage = { until_ms: nowMs + minuteMs, failing: 5, watched: 9 }
const end = { at_ms: nowMs, recovered_ms: nowMs, by: 'resolved' as const, votes: [] }
const acknowledged = { at_ms: nowMs, by: 'Ann', contact_id: null }
const started = { last: { step: 0, round: 0, taken_ms: nowMs - 1 } }
const schedule = { kind: 'once', starts_ms: nowMs - minuteMs, ends_ms: nowMs + minuteMs } as const
const maintenance = maintenanceStatus([{ id: 'w', schedule, valid_from_ms: 0, valid_until_ms: null }], nowMs)

test.each<[string, Parameters<typeof outage>[0], Partial<RunInput>, string]>([
  ['whose first step is due', {}, {}, 'escalating'],
  ['whose first step is not due', { policy: patient }, {}, 'waiting'],
  ['without a policy', { policy: null }, {}, 'waiting'],
  ['whose tests pass for now', { is_failing: false, progress: started }, {}, 'waiting'],
  ['in maintenance', { maintenance, progress: started }, {}, 'held'],
  ['in a mass outage', {}, { mass_outage }, 'held'],
  ['in a mass outage, before its first step is due', { policy: patient }, { mass_outage }, 'waiting'],
  ['in a mass outage, after its first step', { progress: started }, { mass_outage }, 'escalating'],
  ['that somebody has acknowledged', { acknowledged, maintenance }, {}, 'acknowledged'],
  ['that is over', { end, acknowledged }, { mass_outage }, 'ended'],
  ['that is over and not reported', { end, progress: { past: 'waiting' } }, { mass_outage }, 'held'],
])('the phase of an outage %s', (_, changes, run, name) => {
  const subject = outage(changes)
  const before = structuredClone(subject)
  const input = runOf(subject, run)
  expect(phaseOf({ input, recipients: new Recipients(input) }, subject).name).toBe(name)
  expect(subject).toEqual(before)
})

test('a hold is logged once, however the database orders its fields', () => {
  const first = planAlerts(runOf(outage({ maintenance })))
  expect(first.events.map(({ type }) => type)).toEqual(['page_suppressed_by_maintenance'])
  const stored = Object.entries(first.subjects[0]?.progress.logged_hold ?? {}).reverse()
  const progress = JSON.parse(JSON.stringify({ logged_hold: Object.fromEntries(stored) }))
  expect(planAlerts(runOf(outage({ maintenance, progress }))).events).toEqual([])
})

test('the log of a held flap does not say that anybody was alerted', () => {
  const plan = planAlerts(runOf(outage({ progress: { series: { alerted: [phone] } } }), { mass_outage }))
  expect(plan.messages).toEqual([])
  expect(plan.events.map(({ type }) => type)).toEqual(['page_held_by_fleet_guard'])
})

test.each(['roundtrip', 'forward', 'mailbox', 'outgoing', 'smtp'] as const)(
  'alerts about a monitor of the type %s speak of a service only if it sends no mail',
  (monitor_kind) => {
    const subject = outage({}) as IncidentSubject
    const facts = notificationFactsOf({ ...subject, incident: { ...subject.incident, monitor_kind } })
    expect(facts.is_service).toBe(monitor_kind === 'smtp')
  },
)
