import { Type } from 'typebox'
import { outcomes } from '../../../common/outcomes.ts'
import { urgencies } from '../../core/monitors/certificates.ts'
import { settingWarningCodes } from '../../core/monitors/setting-warnings.ts'
import { kindsAbout } from '../../core/warnings/kinds.ts'
import { nameSchemas } from '../names.ts'
import { at, field, Int, oneOf, orNull, ProbeId, Text, Time } from '../schemas.ts'

export const MonitorWarning = Type.Object({
  kind: field(
    oneOf(...kindsAbout('monitor')),
    "`sender_blocked`: the mail server rejects a probe's address by policy; clears when a test from that " +
      'probe passes. `route_failing`: one of the hourly checks in `routes` fails; clears when it passes. ' +
      "`filed_as_junk`: replies land in a probe's spam folder; clears when one reaches the inbox. " +
      '`certificate_expires`: a certificate expires within 21 days, or fewer if its lifetime ' +
      'is short. `near_limit`: the mailbox has reached a `warn` threshold. `oauth_rejected`: the ' +
      'provider gives no access token for the login, so nothing is tested. `dnssec`, `mx`, `spf`, `dkim`, ' +
      '`dmarc`, `mta_sts`, `dane`, `blocklisted`, `reverse_dns`, `outgoing_tls`: a deliverability check of ' +
      "the monitor's domain fails (see `/domains`). `mail_loss`: the server keeps losing some of the " +
      'messages that it accepts. `responder_outdated`: the root key was replaced, and the responder has ' +
      'not replied under the new one. `sender_failing`, `tls_failing`: DMARC or TLS reports show a new ' +
      'failure. `reports_stopped`: they no longer arrive. `mail_rejected`: the server now and then ' +
      'rejects or bounces a message. `forward_refused`: a forward bounces, but that proves no outage. ' +
      '`search_unfinished`: a mailbox check cannot search all folders for its missing messages. ' +
      '`location_failing`: some locations have been failing for an hour ' +
      'while others pass. `failing_since_edit`: the monitor worked, but no test has passed since its ' +
      'target was changed. `never_passed`: a new monitor is still pending after a day. ' +
      "`former_mx`: its fixed host has left the domain's MX records",
    'route_failing',
  ),
  urgency: field(
    oneOf(...urgencies),
    'How urgent it is. An expiring certificate is `high` for its last 3 days and `highest` on its last ' +
      'day. A deliverability problem is `high` if it is severe: large providers reject mail because of it. ' +
      '`mail_loss`, `mail_rejected` and `failing_since_edit` are always `high`',
    'normal',
  ),
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  since: field(Time, 'When the condition was first seen', at('09:02:17.500')),
  text: field(
    Text,
    'What was observed, including the server response, and what to do',
    'mx2.acme.example over IPv4 has not taken mail since 09:02 UTC 23 Nov, last tried from us-east-1: ' +
      '454 4.7.1 Relay access denied; mail still arrives by other routes',
  ),
})

export const Route = Type.Object({
  mx: field(Text, 'The MX host', 'mx.acme.example'),
  family: field(oneOf('ipv4', 'ipv6'), 'The IP version used to connect', 'ipv4'),
  standing: field(
    oneOf('ok', 'failing', 'unknown'),
    'The status. `failing`: the message was lost or rejected in the last two checks. `unknown`: no ' +
      'conclusive check in the last hours, because none ran or the probe lacks this IP version, was ' +
      'rejected by policy or was greylisted',
    'ok',
  ),
  failing_since: field(orNull(Time), 'When it started failing; null if it is not failing', null),
  tested_at: field(Time, 'When it was last tested', at('15:02:11.340')),
  passed_at: field(orNull(Time), 'When a check last passed; null if never', at('15:02:11.340')),
  outcome: field(
    Type.Union([oneOf(...outcomes), Type.Null()]),
    'The outcome of the latest conclusive check; null if there is none',
    'ok',
  ),
  words: field(orNull(Text), 'The SMTP response in that check; null if there is nothing to report', null),
})

export const Certificate = Type.Object({
  host: field(Text, 'The server that presented the certificate', 'mx.acme.example'),
  port: field(Int, 'The port on which it was presented', 25),
  subject: field(Text, 'The name it was issued for (the first, if there are several)', 'mx.acme.example'),
  issuer: field(Text, 'The issuer', 'R11'),
  valid_from: field(Time, 'When it becomes valid', '2026-10-20T06:12:09.000Z'),
  valid_until: field(Time, 'When it expires', '2027-01-18T06:12:08.000Z'),
  problem: field(
    orNull(Text),
    'Why clients would reject it, such as `is self-signed`; null if they accept it. This does not normally ' +
      'affect delivery between mail servers',
    null,
  ),
})

export const SettingWarning = Type.Object({
  code: field(
    oneOf(...settingWarningCodes),
    "`mailbox_quota`: the customer's mailbox exceeds a limit of its provider. `probe_quota`: a probe's " +
      "relay or return mailbox, or the forward mailbox, does. `relay_cap`: the customer's monitors need " +
      'more messages an hour than a probe relays for one customer. `legacy_tls`: outdated TLS is ' +
      'accepted. `missing_forwards`: with `accept_echo`, some locations get nothing back. ' +
      "`sending_quota`: an outgoing monitor can use up a sending service's small plan. " +
      '`slowed`: a sending limit lengthens its interval. `slows_others`: saving it lengthens the intervals ' +
      'of other monitors. `not_joined`: a location has not passed it. `same_login`: after a change of ' +
      'its login, other monitors still have the previous one. More may be added',
    'mailbox_quota',
  ),
  text: field(
    Text,
    'The problem and what to do',
    'Google lets a free Gmail account send 500 messages a day, but the mailbox has to send 864 a day. An ' +
      'interval of 10 min or longer fits.',
  ),
  period_s: field(orNull(Int), 'The shortest interval that avoids it, in seconds; null if none does', 600),
})

export const MessagesPerDay = Type.Object(
  {
    received: field(Int, 'Test messages, including those of per-MX checks', 216),
    sent: field(Int, 'Replies, or the messages of the outgoing direction', 216),
  },
  {
    description:
      "What the customer's mailbox handles in a day without incidents. Both are 0 for a service check",
  },
)

nameSchemas({ MonitorWarning, Route, Certificate, SettingWarning, MessagesPerDay })
