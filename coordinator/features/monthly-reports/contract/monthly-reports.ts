import { type Static, Type } from 'typebox'
import { Correction } from '../../../contract/history/corrections.ts'
import { Availability, MailLoss } from '../../../contract/history/history.ts'
import { shownIdentifiers } from '../../../contract/labels.ts'
import { nameSchemas } from '../../../contract/names.ts'
import {
  at,
  CustomerId,
  Day,
  field,
  Id,
  Ids,
  IncidentId,
  Int,
  MonitorId,
  Num,
  oneOf,
  orNull,
  pagingQuery,
  query,
  Text,
  Time,
  Truth,
} from '../../../contract/schemas.ts'
import { kindsAbout } from '../../../core/warnings/kinds.ts'
import { monthlyReportLimits } from '../core/limits.ts'
import { mailStates } from '../core/mail.ts'

const days = {
  month: Type.Optional(
    Type.String({
      pattern: '^2\\d{3}-(0[1-9]|1[0-2])$',
      expects: 'a year and a month',
      read: (text: string) => text.replace(/^(\d{4})[-/.](\d)$/, '$1-0$2').replace(/[/.]/, '-'),
      description: "A calendar month in the customer's time zone. Default: the last complete month",
      examples: ['2026-11'],
    }),
  ),
  first_day: Type.Optional(Day('Instead of `month`: the first day of any range', '2026-11-01')),
  last_day: Type.Optional(Day('The last day of that range, included. Default: today', '2026-11-30')),
}
export type AskedDays = Pick<Static<typeof MonthlyReportQuery>, keyof typeof days>

export const MonthlyReportQuery = query({
  ...days,
  format: Type.Optional(
    field(oneOf('json', 'html', 'csv'), '`html` is the layout for screen and print', 'json'),
  ),
  table: Type.Optional(
    field(oneOf('monitors', 'incidents'), 'With `csv`: which table. Default: `monitors`', 'monitors'),
  ),
})

export const UsageQuery = query({
  ...days,
  ...pagingQuery,
  ids: Type.Optional(Ids('Only the customers')),
  format: Type.Optional(field(oneOf('json', 'csv'), '`csv` has all customers in one file', 'json')),
})

const period = {
  time_zone: field(Text, "The customer's time zone", 'UTC'),
  first_day: Day('The first day', '2026-11-01'),
  last_day: Day('The last day', '2026-11-30'),
}
const customerFields = {
  customer_id: field(CustomerId, 'The customer'),
  customer_name: field(Text, 'Its name', 'Acme'),
  service_level: field(orNull(Text), 'Its current service level; null if it is deleted', 'standard'),
  uptime_target_percent: field(orNull(Num), "That level's uptime target; null for none", 99.5),
}

const { availability_min, down_max_s, outages, observed_s, brief_failures, brief_s, ...excluded } =
  Availability.properties
const { maintenance_s, paused_s, pending_s, unobserved_s, unconfirmed_s, unconfirmed_failing_s } = excluded
const verdict = {
  uptime: availability_min,
  target_met: field(orNull(Truth), 'Whether that meets the target; null if either is null', true),
}
const lengths = {
  down_s: down_max_s,
  brief_s,
  observed_s,
  maintenance_s,
  paused_s,
  pending_s,
  unobserved_s,
  unconfirmed_s,
  unconfirmed_failing_s,
}
const uptime = { ...verdict, outages, brief_failures, ...lengths }

const mergedOutages = {
  merged_outages: field(
    Int,
    'The number of outages, where those of several monitors that overlap are one',
    1,
  ),
  merged_down_s: field(Num, 'The time in which at least one monitor may have been down', 3332),
}

const MailSystem = Type.Object({
  id: field(Id, 'The id of the mail system', '01a2091d-8c3a-779e-830c-71c2cdcc6929'),
  name: field(Text, 'Its name', 'Acme'),
  monitors: field(Int, 'How many of its monitors existed in the period', 3),
  ...mergedOutages,
})

const times = {
  tests: field(Int, 'The number of tests started', 6480),
  failed: field(Int, 'How many of them failed', 9),
  p50_ms: field(orNull(Num), 'The median duration of passed tests; null if none passed', 4095),
  p95_ms: field(orNull(Num), 'Their 95th percentile', 5791.6),
}
const series = (description: string) =>
  Type.Object(
    {
      ...times,
      days: Type.Array(Type.Object({ date: Day('The day', '2026-11-23'), ...times }), {
        description: 'The same for each day',
      }),
    },
    { description },
  )

const monitor_name = field(Text, 'The name of the monitor', 'Acme mail')

const Monitor = Type.Object({
  id: MonitorId,
  name: monitor_name,
  kind: field(Text, 'Its type', 'roundtrip'),
  mail_system_id: field(orNull(Id), 'Its mail system at the end of the period', null),
  domain: field(orNull(Text), 'The domain that it tested at the end of the period', 'acme.example'),
  earlier_domains: field(Type.Array(Text), 'The other domains that it tested in the period', ['old.example']),
  deleted: field(Truth, 'Whether it has been deleted since', false),
  ...uptime,
  ...MailLoss.properties,
  ...times,
})

const Incident = Type.Object({
  id: field(IncidentId, 'The incident, or the correction that made lost mail an outage'),
  joined_ids: Type.Array(IncidentId, { description: 'Further incidents of this outage, as after a closing' }),
  monitor_id: MonitorId,
  monitor_name,
  domain: field(orNull(Text), 'The domain or host that the monitor tested then', 'acme.example'),
  confirmed: field(Truth, 'False: every test failed, but too few probes were healthy to confirm it', true),
  cause: field(Text, 'What the probes saw', 'no connection to mx.acme.example'),
  started_at: field(
    Time,
    'The last passed test before it or, without one, its first failed test',
    at('14:40:00.000'),
  ),
  ended_at: field(
    orNull(Time),
    'The latest time at which it can have ended, or when it was closed; null if open',
    at('15:35:32.000'),
  ),
  closed: field(Truth, 'Whether it was closed with no recovery seen, so that it may have gone on', false),
  duration_s: field(Num, 'The time between the two, or until now', 3332),
  is_upper_bound: field(Truth, 'Whether passed tests show that it cannot have been longer', true),
  down_s: field(Num, 'The part of it that counts as downtime in this report', 3332),
  acknowledged_after_s: field(orNull(Num), 'From its confirmation to the acknowledgement; null for none', 95),
})

const { id, incident_id, counts_as, reason, created_at } = Correction.properties
const ReportCorrection = Type.Object({
  id,
  monitor_id: MonitorId,
  monitor_name,
  incident_id,
  started_at: field(Time, 'The start of the incident, or of the period of lost mail', at('14:40:00.000')),
  ended_at: field(Time, 'Its end', at('15:35:32.000')),
  counts_as,
  reason,
  created_at,
})

const Maintenance = Type.Object({
  name: field(Text, 'The name of the window', 'Postfix upgrade'),
  from: field(Time, 'Its start within the period', '2026-11-29T02:00:00.000Z'),
  to: field(Time, 'Its end within the period', '2026-11-29T03:00:00.000Z'),
  monitors: field(orNull(Int), 'How many monitors it covered; null for all', null),
})

const Warning = Type.Object({
  monitor_id: MonitorId,
  monitor_name,
  kind: field(oneOf(...kindsAbout('monitor')), 'The kind of warning', 'certificate_expires'),
  text: field(Text, 'What is wrong, and what to do', 'The certificate of mx.acme.example expires in 12 days'),
  since: field(Time, 'Since when', at('09:00:00.000')),
})

const ReportedDomain = Type.Object({
  domain: field(Text, 'The domain', 'acme.example'),
  own_messages: field(Int, 'The messages from its own senders', 1200),
  own_failed: field(Int, 'How many of them failed DMARC', 14),
  other_failed: field(Int, 'The forwarded, forged and unconfirmed messages that failed', 310),
  tls_sessions: field(Int, 'The reported SMTP sessions to it', 410),
  tls_failed: field(Int, 'How many of them failed', 0),
})

const { incidents, listed, domains } = monthlyReportLimits
export const MonthlyReport = Type.Object({
  ...customerFields,
  ...period,
  from: field(Time, 'The start of the first day', '2026-11-01T00:00:00.000Z'),
  to: field(Time, 'The end of the last day, or now if that is earlier', '2026-12-01T00:00:00.000Z'),
  complete: field(Truth, 'False if the last day has not ended yet', true),
  created_at: field(Time, 'When this report was computed', '2026-12-01T06:00:00.000Z'),
  ...uptime,
  outages: field(Int, "The sum of the monitors' outages", 2),
  down_s: field(Num, "The sum of the monitors' downtime", 6100),
  ...mergedOutages,
  lost_messages: MailLoss.properties.lost_messages,
  delivery: series('The durations of round trips and mailbox checks'),
  response: series('The durations of SMTP, IMAP and POP3 checks'),
  mail_systems: Type.Array(MailSystem, { description: 'Those that have a monitor in `monitors`, by name' }),
  monitors: Type.Array(Monitor, { description: 'The monitors that existed in the period, by name' }),
  incidents: Type.Array(Incident, {
    description: `One for each outage, oldest first; of more than ${incidents}, the longest`,
  }),
  incidents_total: field(Int, 'How many incidents there were', 1),
  corrections: Type.Array(ReportCorrection, {
    description: `The first ${incidents} of the operator's corrections, which all figures follow`,
  }),
  corrections_total: field(Int, 'How many corrections concern the period', 1),
  maintenance: Type.Array(Maintenance, { description: `The first ${listed} maintenance periods` }),
  reported_domains: Type.Array(ReportedDomain, {
    description: `What DMARC and TLS reports say about the busiest ${domains} domains, by UTC days`,
  }),
  reported_domains_total: field(Int, 'How many domains have such reports', 1),
  findings: Type.Array(Warning, { description: `Up to ${listed} warnings that are open now, and not muted` }),
})
export type MonthlyReport = Static<typeof MonthlyReport>

export const CustomerUsage = Type.Object({
  ...customerFields,
  external_id: shownIdentifiers.external_id,
  deleted: field(Truth, 'Whether the customer has been deleted since', false),
  ...period,
  ...verdict,
  outages: field(
    orNull(Int),
    "The sum of its monitors' outages; null, like `uptime`, beyond a report's limits",
    2,
  ),
  merged_outages: field(orNull(Int), 'The same, where outages that overlap are one', 1),
  merged_down_s: field(orNull(Num), 'The time in which at least one monitor may have been down', 3332),
  times: field(orNull(Type.Object(lengths)), "The sums of its monitors' observed and excluded times"),
  monitors: field(Int, 'The monitors that existed at some time in the period', 3),
  monitors_at_end: field(Int, 'The monitors that existed at its end', 3),
  sms: field(Int, "The SMS that a gateway accepted for the customer's contacts", 2),
  test_sms: field(Int, 'The test SMS and those of drills, which `sms` does not include', 0),
  team_sms: field(Int, "The SMS to the operator's team about this customer's incidents", 2),
  calls: field(Int, "The phone calls to the customer's contacts", 0),
  mail_state: field(
    orNull(Text),
    `The state of this month's e-mail (${mailStates.join(', ')}); null for none`,
    'sent',
  ),
  mail_response: field(orNull(Text), "The mail server's response, or what went wrong", '250 2.0.0 Ok'),
})
export type CustomerUsage = Static<typeof CustomerUsage>

nameSchemas({
  Report: MonthlyReport,
  ReportMailSystem: MailSystem,
  ReportMonitor: Monitor,
  ReportIncident: Incident,
  ReportCorrection,
  ReportMaintenance: Maintenance,
  ReportWarning: Warning,
  ReportedDomain,
  CustomerUsage,
})
