/** The bodies of webhook requests, as `channels/webhook/render.ts` writes them. */

import { type TSchema, Type } from 'typebox'
import { urgencies } from '../../core/monitors/certificates.ts'
import { faultKinds } from '../../core/warnings/kinds.ts'
import { namedMax } from '../../core/warnings/summary.ts'
import { Diagnosis } from '../incidents/diagnosis.ts'
import { outageFigures } from '../incidents/incidents.ts'
import { shownIdentifiers } from '../labels.ts'
import { nameSchemas } from '../names.ts'
import { ReporterId } from '../reporters/reporters.ts'
import {
  at,
  CustomerId,
  field,
  Id,
  IncidentId,
  Int,
  MonitorId,
  oneOf,
  orNull,
  Text,
  Time,
} from '../schemas.ts'
import { Warning } from '../warnings/warnings.ts'

const WebhookCustomer = Type.Object({
  id: field(CustomerId, 'The id of the customer'),
  name: field(Text, 'Its name', 'Acme'),
  ...shownIdentifiers,
})

const WebhookMonitor = Type.Object(
  {
    id: field(MonitorId, 'The id of the monitor'),
    name: field(Text, 'Its name', 'Acme mail'),
    ...shownIdentifiers,
  },
  { description: 'The monitor' },
)

const WebhookReporter = Type.Object(
  {
    id: field(ReporterId, 'The id of the reporter'),
    name: field(Text, 'The name of its mail server', 'mx1'),
  },
  { description: 'The reporter' },
)

const Regions = Type.Array(Text)
const WebhookIncident = Type.Object(
  {
    id: field(IncidentId, 'The id of the incident'),
    code: field(Text, 'Its short code', 'K7QX'),
    status: field(
      oneOf(
        'down',
        'maybe_down',
        'diagnosis',
        'acknowledged',
        'reminder',
        'resolved',
        'closed',
        'confirmed_ok',
        'past',
        'not_watched',
        'unconfirmed',
      ),
      'What the event says. `maybe_down`: the outage is not confirmed. `closed`: it ended, but no recovery ' +
        'was seen. `confirmed_ok`: it ended after `incident.unconfirmed`',
      'down',
    ),
    cause: field(Text, 'The cause, for people', 'connection refused by mx.acme.example'),
    diagnosis: field(orNull(Diagnosis), 'Where mail is stuck; null if there is no diagnosis'),
    since: field(Time, 'When the first failed test started'),
    outage: field(
      orNull(Type.Object(outageFigures)),
      'Its start, end and duration, as people are shown them; null if it is not confirmed',
    ),
    failing_locations: field(Regions, 'The regions from which tests fail', ['eu', 'us']),
    passing_locations: field(Regions, 'The regions from which tests pass', []),
    acknowledged_by: field(orNull(Text), 'Who acknowledged it, in an acknowledgement or a reminder', null),
    ended_at: field(orNull(Time), 'When it ended; null while it is open', null),
  },
  { description: 'The incident' },
)

const WebhookWarning = Type.Object(
  {
    id: Warning.properties.id,
    kind: Warning.properties.kind,
    urgency: field(oneOf(...urgencies), 'How urgent it is', 'normal'),
    text: Warning.properties.text,
    since: Warning.properties.since,
  },
  { description: 'The warning' },
)

const WebhookSummarized = Type.Object({
  id: Warning.properties.id,
  kind: Warning.properties.kind,
  monitor_id: field(MonitorId, 'The id of its monitor'),
  name: field(Text, "The monitor's name. For the team, it includes that of the customer", 'Acme mail'),
})

const WebhookSummary = Type.Object(
  {
    count: field(Int, 'How many warnings the event stands for', 60),
    warnings: Type.Array(WebhookSummarized, { description: `The first ${namedMax} of them` }),
  },
  { description: 'Set if several warnings opened together. `monitor` and `warning` are then the first' },
)

const WebhookFault = Type.Object(
  {
    id: field(Id, 'The id of the fault'),
    kind: field(
      oneOf(...faultKinds.filter((kind) => kind !== 'shared_cause')),
      'Which part of the installation it concerns',
      'probe',
    ),
    name: field(Text, 'The name of that part', 'Virginia'),
    text: field(Text, 'What is wrong, for people', 'It is not connected'),
    since: field(Time, 'When it began'),
  },
  { description: 'The fault' },
)

const common = {
  title: field(Text, 'The headline, for people. Escape it before you show it', 'DOWN: Acme mail'),
  text: field(Text, 'The details, for people. They can quote a mail server', 'Customer: Acme\nCause: …'),
  customer: field(orNull(WebhookCustomer), 'The customer; null if the event concerns no single one'),
  acknowledge_url: field(
    orNull(Text),
    'A page on which to acknowledge it; null if there is nothing to acknowledge',
    'https://mailscout.example/a/k3J9wQ2vXb7R',
  ),
}

/** `summaries` has each event type that carries this `subject`, and says when it is sent. */
function eventsAbout<Types extends string, Subject extends Record<string, TSchema>>(
  subject: Subject,
  summaries: Record<Types, string>,
) {
  const types = Object.keys(summaries) as Types[]
  const schema = Type.Object({
    type: field(oneOf(...types), 'What has happened', types[0]),
    timestamp: field(Time, 'When it happened', at('15:54:21.114')),
    data: Type.Object({ ...common, ...subject }, { description: 'What it is about' }),
  })
  return { schema, summaries }
}

const incidents = eventsAbout(
  { monitor: WebhookMonitor, incident: WebhookIncident },
  {
    'incident.opened': 'The first alert about an incident',
    'incident.escalated': 'A later step or round alerts this webhook again',
    'incident.diagnosed': 'The diagnosis was found after the alert',
    'incident.acknowledged': 'Someone has acknowledged an incident',
    'incident.reminder': 'An acknowledged incident is still open',
    'incident.resolved': 'An incident has ended',
    'incident.past': 'An outage was over before it was detected',
    'incident.unconfirmed': "A monitor's status cannot be determined",
  },
)

const warnings = eventsAbout(
  { monitor: WebhookMonitor, warning: WebhookWarning, summary: Type.Optional(WebhookSummary) },
  {
    'warning.opened': 'A monitor has a new warning',
    'warning.escalated': 'A later step or round sends a warning again',
    'warning.cleared': "A monitor's warning has cleared",
  },
)

const serverWarnings = eventsAbout(
  { reporter: WebhookReporter, warning: WebhookWarning },
  {
    'server_warning.opened': 'A reporter has a new warning',
    'server_warning.cleared': "A reporter's warning has cleared",
  },
)

const faults = eventsAbout(
  { fault: WebhookFault },
  {
    'installation.fault': 'A part of the installation has stopped working',
    'installation.fault_over': 'That part works again',
  },
)

const ends = eventsAbout(
  { warning: WebhookWarning },
  {
    'destination.cleared': 'A warning about another destination is over',
    'installation.cleared': 'A warning about a probe or an SMS limit is over',
  },
)

const messages = eventsAbout(
  {},
  {
    test: 'A test message',
    'destination.failing': 'Another destination keeps failing',
    'destination.disabled': 'Another destination is gone and was disabled',
    'installation.mass_outage': 'Many monitors fail at once, and their alerts are held',
    'installation.mass_outage_over': 'All of them recovered while their alerts were held',
    'installation.monitoring_outage': 'Many monitors cannot be evaluated',
    'installation.monitoring_resumed': 'They are evaluated again',
    'installation.probe_rejected': 'Mail servers reject a probe',
    'installation.probe_listed': 'A probe is on a blocklist',
    'installation.relay_cap': "A probe has reached its relay's sending limit",
    'installation.sms_limit': 'A customer has exceeded its daily SMS limit',
    'installation.not_reached': 'Alerts have missed a recipient',
    'installation.not_reached_over': 'No open alert is missing a recipient any more',
    'installation.down': 'Mailscout itself does not work',
    'installation.up': 'Mailscout works again',
    'installation.was_down': 'Mailscout did not run for more than five minutes',
  },
)

/** Every event type, with the schema of its body. */
export const webhookEvents = [incidents, warnings, serverWarnings, faults, ends, messages].flatMap(
  ({ schema, summaries }) =>
    Object.entries<string>(summaries).map(([type, summary]) => ({ type, summary, schema })),
)

nameSchemas({
  IncidentWebhook: incidents.schema,
  WarningWebhook: warnings.schema,
  ServerWarningWebhook: serverWarnings.schema,
  FaultWebhook: faults.schema,
  ClearedWebhook: ends.schema,
  MessageWebhook: messages.schema,
  WebhookCustomer,
  WebhookMonitor,
  WebhookReporter,
  WebhookIncident,
  WebhookWarning,
  WebhookSummary,
  WebhookSummarized,
  WebhookFault,
})
