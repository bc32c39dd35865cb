import { Type } from 'typebox'
import { outcomes } from '../../common/wire/results.ts'
import { urgencies } from '../core/certificates.ts'
import { at, field, Int, oneOf, orNull, ProbeId, Text, Time } from './schemas.ts'

export const Notice = Type.Object({
  kind: field(
    oneOf('sender_blocked', 'route_failing', 'filed_as_junk', 'certificate_expires', 'near_limit'),
    '`sender_blocked`: the mail server refuses the address of a probe by policy. The notice ends when a ' +
      'test from there passes. `route_failing`: one of `routes` fails. It ends when mail passes there. ' +
      '`filed_as_junk`: mail comes back to a probe, but into the folder for junk. It ends when one comes ' +
      'back in its place. `certificate_expires`: a quarter of its time is left, or 21 days. `near_limit`: ' +
      'the mailbox holds more than `warn` of a limit',
    'route_failing',
  ),
  urgency: field(
    oneOf(...urgencies),
    'How soon somebody should look into it. A certificate is `high` for its last 3 days, and `highest` on ' +
      'its last',
    'normal',
  ),
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  since: field(Time, 'Since when', at('09:02:17.500')),
  text: field(
    Text,
    'What was seen, in the words of the mail server, and what to do',
    'mx2.acme.example over IPv4 has not taken mail since 09:02 UTC 23 Nov, last tried from us-east-1: ' +
      '454 4.7.1 Relay access denied; mail still arrives by other routes',
  ),
})

export const Route = Type.Object({
  mx: field(Text, 'The mail server', 'mx.acme.example'),
  family: field(oneOf('ipv4', 'ipv6'), 'Whether it is reached over IPv4 or IPv6', 'ipv4'),
  standing: field(
    oneOf('ok', 'failing', 'unknown'),
    '`failing`: the last two surveys lost mail there, or had it refused. `unknown`: no survey of the ' +
      'last hours tells anything. There was none, or the probe has no such address family, is refused by ' +
      'policy or greylisted',
    'ok',
  ),
  failing_since: field(orNull(Time), 'Since when it has failed; null: it does not fail', null),
  tested_at: field(Time, 'When it was last tested', at('15:02:11.340')),
  passed_at: field(orNull(Time), 'When mail last passed there; null: never', at('15:02:11.340')),
  outcome: field(
    Type.Union([oneOf(...outcomes), Type.Null()]),
    'How the newest test that tells something ended; null: there is none',
    'ok',
  ),
  words: field(orNull(Text), 'What the mail server said in that test; null: nothing of note', null),
})

export const Certificate = Type.Object({
  host: field(Text, 'The server that showed it', 'mx.acme.example'),
  port: field(Int, 'On which port', 25),
  subject: field(Text, 'The name it is for; the first, if there are several', 'mx.acme.example'),
  issuer: field(Text, 'Who issued it', 'R11'),
  valid_from: field(Time, 'From when it is valid', '2026-10-20T06:12:09.000Z'),
  valid_until: field(Time, 'When it expires', '2027-01-18T06:12:08.000Z'),
  problem: field(
    orNull(Text),
    'Why clients refuse it, as the end of a sentence: `is self-signed`. Between mail servers that does no ' +
      'harm; null: they take it',
    null,
  ),
})
