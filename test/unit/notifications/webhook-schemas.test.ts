/** Every event that a webhook can get is in the OpenAPI document, with exactly its fields. */
import { Value } from 'typebox/value'
import { expect, test } from 'vitest'
import { documentOf } from '../../../coordinator/api/openapi/document.ts'
import { eventOf } from '../../../coordinator/channels/webhook/render.ts'
import type { ShownDiagnosis } from '../../../coordinator/core/incidents/shown-diagnosis.ts'
import type { Alert } from '../../../coordinator/core/notifications/alert.ts'
import { describeAlert } from '../../../coordinator/core/notifications/message.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { dereference } from '../../support/coordinator/openapi.ts'

const { webhooks } = dereference(documentOf([], '0.0.0-test'))

const id = '01a10b30-11b7-78d0-9738-f7d93d9c1724'
const since_ms = 1_795_448_028_000
const later = since_ms + 600_000
const code = 'K7QX'
const name = 'Virginia'
const incident = {
  monitor_name: 'Acme mail',
  code,
  cause: 'no connection to mx.acme.example',
  since_ms,
  failing_regions: ['eu', 'us'],
  passing_regions: [],
  location_count: 2,
  flapping: false,
}
const diagnosis: ShownDiagnosis = {
  direction: 'incoming',
  step: null,
  suspects: ['mx', 'queue'],
  passed: ['dns'],
  reason: incident.cause,
  response: null,
  advice: 'Start the mail server.',
  source: 'test',
  log_command: null,
}
const warning = {
  finding_id: id,
  finding_kind: 'route_failing',
  monitor_name: 'Acme mail',
  urgency: 'high',
  text: 'mx2 refuses connections',
  since_ms,
} as const
const fault = { fault_id: id, fault_kind: 'probe', name, text: 'It is not connected', since_ms } as const
const destination = { owner: 'Ann', channel: 'ntfy', address: 'ntfy.example', reason: '410' } as const
const unreached = { count: 1, newest_ms: later, is_urgent: true, incidents: [{ name, reason: 'refused' }] }

/** The compiler demands an entry for a new type of alert. Those that are left out never go to a webhook. */
const facts: Record<Exclude<Alert['type'], 'summary' | 'text' | 'drill' | 'reply_answer'>, object> = {
  down: incident,
  maybe_down: incident,
  unconfirmed: incident,
  diagnosis: { ...incident, diagnosis },
  not_watched: { ...incident, others: 2 },
  acknowledged: { ...incident, by: 'Ann', acknowledged_ms: later },
  reminder: { ...incident, by: 'Ann', acknowledged_ms: later },
  resolved: { ...incident, resolved_ms: later },
  confirmed_ok: { ...incident, resolved_ms: later },
  closed: { ...incident, resolved_ms: later, by: 'monitor_paused' },
  past: { ...incident, ended_ms: later },
  warning: { ...warning, monitor_id: id },
  warning_cleared: { ...warning, monitor_id: id },
  destination_disabled: destination,
  destination_failing: destination,
  probe_rejected: { name, rejected_by: 3 },
  probe_listed: { name, listings: 'zen.example' },
  relay_capped: { name, customer_name: 'Acme', per_hour: 100 },
  fault,
  fault_over: fault,
  unreached,
  unreached_over: unreached,
  fleet: { code, failing: 40, watched: 50, until_ms: later },
  fleet_over: { code, failing: 40, since_ms },
  blind: { code, unjudged: 40 },
  blind_over: { code, since_ms, over_ms: later, unjudged: 0 },
  sms_exceeded: { code, name: 'Acme', service_level: 'standard', sms: 51, sms_per_day: 50 },
  self_down: { host: 'scout1', problem: { kind: 'not_started', since_ms }, since_ms },
  self_up: { host: 'scout1', since_ms, until_ms: later },
  absence: { since_ms, until_ms: later, is_clock_jump: false, monitors: 3, untested: 3 },
  test: {},
}

function render(alert: Alert, escalated = false) {
  const isOfCustomer = 'monitor_name' in alert
  const event = eventOf({
    id,
    created_ms: later,
    alert,
    escalated,
    message: describeAlert(alert, isOfCustomer ? 'Acme' : null),
    customer: isOfCustomer ? { id, name: 'Acme' } : null,
    incident: 'code' in alert ? { id, monitor_id: id } : null,
    link: isOfCustomer ? 'https://scout.example/a/k3J9wQ2vXb7R' : null,
  })
  return JSON.parse(JSON.stringify(event))
}

const events = [
  ...Object.entries(facts).map(([type, fields]) => render({ type, ...fields } as Alert)),
  render({ type: 'down', ...incident }, true),
  render({ type: 'warning', ...warning, monitor_id: id }, true),
  render({ type: 'warning', ...warning, finding_kind: 'spool_full', reporter_id: id }),
  render({ type: 'warning_cleared', ...warning, finding_kind: 'spool_full', reporter_id: id }),
  render({ type: 'warning_cleared', ...warning, finding_kind: 'probe_listed', subject: 'probe' }),
  render({
    type: 'warning_cleared',
    ...warning,
    finding_kind: 'destination_failing',
    subject: 'destination',
  }),
]

/** The published schemas allow more fields, because later versions may add some. */
const closed = (schema: Json): Json =>
  JSON.parse(JSON.stringify(schema), (_, node) =>
    node?.properties === undefined ? node : { ...node, additionalProperties: false },
  )

test('the document lists exactly the types that are sent', () => {
  expect(new Set(Object.keys(webhooks))).toEqual(new Set(events.map(({ type }) => type)))
})

test.each(events)('$type matches its schema', (event) => {
  const { schema } = webhooks[event.type].post.requestBody.content['application/json']
  expect(Value.Errors(closed(schema), event)).toEqual([])
})
