import { type Static, Type } from 'typebox'
import { nameSchemas } from '../../../contract/names.ts'
import { Day, field, Int, oneOf, orNull, query, Text, Truth } from '../../../contract/schemas.ts'
import { causeCodes } from '../core/advice.ts'
import { aggregateLimits } from '../core/limits.ts'
import { senderGroups, trustLevels } from '../core/report.ts'

export const SummaryQuery = query({
  first_day: Type.Optional(
    Day(`Default: 29 days before the last. At most ${aggregateLimits.summaryDays} days in all`, '2026-11-01'),
  ),
  last_day: Type.Optional(Day('The last day, included. Default: today', '2026-11-30')),
  trusted: Type.Optional(
    field(Truth, 'true: only the reports of established reporting organizations', false),
  ),
})

export const Trust = field(
  oneOf(...trustLevels),
  '`established`: signed by a reporting organization with history for this domain. Only these cause ' +
    'warnings. `new`: signed, without that history. `unauthenticated`: anybody can have written it',
  'established',
)

const messages = field(Int, 'The number of messages', 1200)
const failed = field(Int, 'How many failed DMARC. `p=reject` asks receivers to reject these', 14)
const advice = (detail: string, fix: string) => ({
  detail: field(Text, 'What is wrong', detail),
  fix: field(Text, 'What to change', fix),
})
const lastDay = (what: string) =>
  field(orNull(Text), `The last day on which ${what}; null if none`, '2026-11-29')

const Sender = Type.Object({
  name: field(orNull(Text), 'A service, domain, host or IP address; null for all others', 'Amazon SES'),
  group: field(
    oneOf(...senderGroups),
    '`own`: it sends for the domain. `unconfirmed`: a real service that never passed, and may be yours. ' +
      "`forwarded`: it passes on another sender's mail. `forged`: nothing speaks for it",
    'own',
  ),
  messages,
  failed,
  spf_passed: field(Int, 'How many passed SPF for the domain', 0),
  dkim_passed: field(Int, 'How many passed DKIM for the domain', 1186),
  blocked: field(Int, 'How many were rejected or quarantined', 0),
  last_passed_on: lastDay('a message passed'),
  last_failed_on: lastDay('a message failed'),
  addresses: Type.Array(Text, { description: 'Up to three of its IP addresses', examples: [['192.0.2.25']] }),
  problems: Type.Array(
    Type.Object({
      code: field(oneOf(...causeCodes), 'The cause', 'dkim_invalid'),
      fails_dmarc: field(Truth, 'False: these messages still pass by SPF', true),
      messages: field(Int, 'How many messages it affects', 14),
      ...advice('Its DKIM signatures are invalid.', 'Check that the key is the one it signs with.'),
    }),
    { description: 'For own and unconfirmed senders; failures first' },
  ),
})

const group = (description: string) => Type.Object({ messages, failed }, { description })
const failedIn = (name: string) => field(Int, `In the group \`${name}\``, 0)

const TlsFailure = Type.Object({
  mx: field(orNull(Text), 'The receiving host; null if the report names none', 'mx.acme.example'),
  reason: field(Text, 'A result type of RFC 8460, or `other`', 'certificate-expired'),
  sessions: field(Int, 'How many sessions failed. One session can count under several reasons', 3),
  reported: field(orNull(Text), "A sender's own words; null if none gave any", null),
  ...advice('mx.acme.example has an expired certificate.', 'Renew it, and reload the mail server.'),
})

export const ReportSummary = Type.Object({
  domain: field(Text, 'The domain', 'acme.example'),
  first_day: Day('The first day, in UTC', '2026-11-01'),
  last_day: Day('The last day', '2026-11-30'),
  policy: field(orNull(Text), 'The DMARC policy in the latest report; null if none names it', 'none'),
  reports: field(Int, 'The number of DMARC and TLS reports', 90),
  messages,
  passed: field(Int, 'How many passed DMARC', 1186),
  groups: Type.Object(
    {
      own: group("From the domain's own senders"),
      unconfirmed: group('From services that never passed'),
      forwarded: group('Forwarded'),
      forged: group('Probably forged'),
    },
    { description: 'The messages by the group of their sender' },
  ),
  senders: Type.Array(Sender, { description: 'By group, the largest first' }),
  tls: Type.Object(
    {
      sessions: field(Int, 'The SMTP sessions to the domain', 410),
      failed: field(Int, 'How many failed', 3),
      last_failed_on: lastDay('a session failed'),
      failures: Type.Array(TlsFailure, { description: 'By MX and reason, the most frequent first' }),
    },
    { description: 'What TLS reports say' },
  ),
  reporters: Type.Array(
    Type.Object({
      name: field(
        orNull(Text),
        'Its signing address, or the name it claims; null for all others',
        'google.com',
      ),
      trust: Trust,
      reports: field(Int, 'The number of its reports', 30),
    }),
    { description: 'Who sent the reports' },
  ),
  days: Type.Array(
    Type.Object({
      date: Day('The day', '2026-11-23'),
      passed: field(Int, 'The messages that passed DMARC', 40),
      failed: Type.Object(
        {
          own: failedIn('own'),
          unconfirmed: failedIn('unconfirmed'),
          forwarded: failedIn('forwarded'),
          forged: failedIn('forged'),
        },
        { description: 'Those that failed' },
      ),
      tls_failed: field(Int, 'The failed TLS sessions', 0),
    }),
    { description: 'The days that have reports, oldest first' },
  ),
})
export type ReportSummary = Static<typeof ReportSummary>

nameSchemas({ ReportSummary, ReportedSender: Sender, ReportedTlsFailure: TlsFailure, ReporterTrust: Trust })
