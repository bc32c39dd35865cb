import { type Static, Type } from 'typebox'
import { impairmentCodes } from '../../core/fleet/impairments.ts'
import { SettingWarning } from '../monitors/monitor-warnings.ts'
import { nameSchemas } from '../names.ts'
import {
  at,
  Etag,
  field,
  Int,
  Name,
  Num,
  oneOf,
  orNull,
  ProbeId,
  partial,
  query,
  Region,
  Text,
  Time,
  Truth,
} from '../schemas.ts'
import { readAsn } from '../typed-numbers.ts'

const ProbeHealth = Type.Object({
  version: field(Text, 'The software version of the probe', '0.2.0'),
  inbox_ok: field(Truth, 'Whether the probe can receive replies', true),
  inbox_detail: field(Text, 'How the probe receives replies, or why it cannot', 'listening on port 25'),
  spool_depth: field(Int, 'The number of records queued for sending to a coordinator', 0),
  tests_running: field(Int, 'The number of tests in progress', 3),
  clock_offset_ms: field(
    orNull(Num),
    'The correction to add to its clock according to NTP, in milliseconds; null if not checked',
    -1.8,
  ),
  clock_error_ms: field(orNull(Num), 'The maximum error of that correction; null if unknown', 12.5),
})

const ProbeAbilities = Type.Object({
  return_mail: field(Truth, 'Whether it has a return address. Without one it runs service checks only', true),
  relay: field(
    orNull(Text),
    'The host through which it sends test messages; null if it sends directly',
    null,
  ),
  relay_problem: field(orNull(Text), 'What went wrong at the last use of the relay; null if nothing', null),
  port_25: field(
    oneOf('open', 'blocked', 'unknown'),
    'Whether it can connect to port 25. `blocked`: other probes show that, or several servers timed ' +
      'out and none answered for a day',
    'open',
  ),
})

const ProbeImpairment = Type.Object({
  code: field(oneOf(...impairmentCodes), 'What is wrong. More may be added', 'disk_full'),
  text: field(Text, 'The same in words', 'Its disk is full.'),
  remedy: field(Text, 'What to do', 'Free some space in its DATA_DIR.'),
})

export const Probe = Type.Object({
  id: ProbeId,
  name: field(Text, 'The name of the probe', 'Virginia'),
  region: field(
    Text,
    'The region of the probe. Probes that share a region, a network or a relay count as one location',
    'us-east-1',
  ),
  asn: field(orNull(Int), 'The AS number of its network; null if unknown', 64500),
  provider: field(orNull(Text), 'The hosting provider; null if unknown', 'Example Cloud'),
  return_address: field(
    orNull(Text),
    'The address that replies to its test messages go to; null until it has enrolled, or if it has none',
    'rt@us.probe.example',
  ),
  addresses: field(Type.Array(Text), 'The IP addresses that it connects from, as far as they are known', [
    '192.0.2.21',
  ]),
  state: field(
    oneOf('pending', 'connected', 'lost', 'retired'),
    'The connection status. `pending`: not enrolled yet, or not connected in its first 5 minutes. ' +
      '`lost`: offline, with no contact for 45 seconds',
    'connected',
  ),
  drained_until: field(
    orNull(Time),
    'Until when it is drained, so that its absence is not reported; null if it is not drained',
    null,
  ),
  health: Type.Union([ProbeHealth, Type.Null()], {
    description: 'Its latest health report; null if there is none yet',
  }),
  abilities: Type.Union([ProbeAbilities, Type.Null()], {
    description: 'What it can do, which decides the tests that it gets; null if it has not reported that',
  }),
  clock_offset_ms: field(
    orNull(Num),
    'The correction to add to its clock, in milliseconds (negative if the clock is ahead); null if unknown',
    -1.8,
  ),
  impairments: Type.Array(ProbeImpairment, {
    description: 'What keeps it from running some or all tests, even if it is connected',
    examples: [[]],
  }),
  fails_widely: field(
    Truth,
    'Whether its tests fail for many mail servers that pass from other regions. If so, its failures do not ' +
      'count',
    false,
  ),
  messages_per_day: Type.Object(
    {
      relay: field(orNull(Int), 'Sent through its relay; null if it has none', 216),
      return_mailbox: field(orNull(Int), 'Received in its return mailbox; null if it has none', 216),
    },
    { description: 'The messages that its scheduled tests cause in a day without incidents' },
  ),
  warnings: Type.Array(SettingWarning, {
    description: "The limits of the relay's or the return mailbox's provider that those exceed",
    examples: [[]],
  }),
  last_seen_at: field(orNull(Time), 'When it last made contact; null if never', at('16:12:30.201')),
  version: field(orNull(Text), 'Its software version; null if it has never connected', '0.2.0'),
  created_at: field(Time, 'When it was created', '2026-10-02T09:15:20.434Z'),
  etag: Etag,
})
export type Probe = Static<typeof Probe>

const Asn = Type.Integer({ minimum: 1, maximum: 4_294_967_295, examples: [64500], read: readAsn })
const settings = {
  name: field(Name, 'The name of the probe', 'Virginia'),
  region: Region,
  asn: Type.Optional(
    field(Type.Union([Asn, Type.Null()]), 'The AS number of its network; null if unknown', 64500),
  ),
  provider: Type.Optional(
    field(Type.Union([Name, Type.Null()]), 'The hosting provider; null if unknown', 'Example Cloud'),
  ),
}
export const NewProbe = query(settings)
export const ProbeChange = partial(settings)
export const TokenRequest = query({
  reset: Type.Optional(
    field(
      Truth,
      'Issue a token even if the probe has already enrolled. This revokes its key, so it must enroll again',
      true,
    ),
  ),
})
export const Enrolling = Type.Object({
  ...Probe.properties,
  enrolment_token: field(
    orNull(Text),
    "The enrollment token, for the probe's `MAILSCOUT_ENROLMENT_TOKEN`. It is valid for one use within 24 " +
      'hours. It is shown only once; null if the request is replayed with an Idempotency-Key',
    'mse1.Zr4f…8Qk.NzbL…x9s',
  ),
})

nameSchemas({
  Probe,
  NewProbe,
  ProbeChange,
  ProbeHealth,
  ProbeAbilities,
  ProbeImpairment,
  NewEnrollment: TokenRequest,
})
