import { type Static, Type } from 'typebox'
import {
  at,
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
} from './schemas.ts'

const ProbeHealth = Type.Object({
  version: field(Text, 'The version that runs there', '0.2.0'),
  inbox_ok: field(Truth, 'Whether returned mail can reach the probe', true),
  inbox_detail: field(Text, 'What is wrong with its inbox, or how it is read', 'listening on port 25'),
  spool_depth: field(Int, 'How many records wait to be sent to a coordinator', 0),
  tests_running: field(Int, 'How many tests are under way', 3),
  clock_offset_ms: field(
    orNull(Num),
    "What must be added to its clock, by NTP; null: it isn't checked",
    -1.8,
  ),
  clock_error_ms: field(orNull(Num), 'By how much that may be wrong, in milliseconds; null: not known', 12.5),
})

export const Probe = Type.Object({
  id: ProbeId,
  name: field(Text, 'What the operator calls it', 'Virginia'),
  region: field(
    Text,
    'Its region. Probes that share a region or a network count as one witness',
    'us-east-1',
  ),
  asn: field(orNull(Int), 'The number of its network (ASN); null: not known', 64500),
  provider: field(orNull(Text), 'Who hosts it; null: not known', 'Example Cloud'),
  return_address: field(
    orNull(Text),
    'Where its test mails come back to; null: it has not enrolled',
    'rt@us.probe.example',
  ),
  state: field(
    oneOf('pending', 'connected', 'lost', 'retired'),
    '`pending`: it has not enrolled. `lost`: nothing has been heard from it for 45 seconds',
    'connected',
  ),
  health: Type.Union([ProbeHealth, Type.Null()], {
    description: 'What it last said of itself; null: nothing yet',
  }),
  clock_offset_ms: field(
    orNull(Num),
    'What must be added to its clock, in milliseconds: negative where it is ahead; null: not known',
    -1.8,
  ),
  fails_widely: field(
    Truth,
    'It fails for many mail systems from which mail of other regions returns: its failures do not count',
    false,
  ),
  last_seen_at: field(orNull(Time), 'When it was last heard; null: never', at('16:12:30.201')),
  version: field(orNull(Text), 'The version that it runs; null: it has never connected', '0.2.0'),
  created_at: field(Time, 'When it was created', '2026-10-02T09:15:20.434Z'),
})
export type Probe = Static<typeof Probe>

const Asn = Type.Integer({ minimum: 1, maximum: 4_294_967_295, examples: [64500] })
const settings = {
  name: field(Name, 'What you call the probe', 'Virginia'),
  region: Region,
  asn: Type.Optional(
    field(Type.Union([Asn, Type.Null()]), 'The number of its network (ASN); null: not known', 64500),
  ),
  provider: Type.Optional(
    field(Type.Union([Name, Type.Null()]), 'Who hosts it; null: not known', 'Example Cloud'),
  ),
}
export const NewProbe = query(settings)
export const ProbeChange = partial(settings)
export const TokenRequest = query({
  reset: Type.Optional(
    field(
      Truth,
      'true: also for a probe that has enrolled. Its key is taken away, and it must enrol again',
      true,
    ),
  ),
})
export const Enrolling = Type.Object({
  ...Probe.properties,
  enrolment_token: field(
    orNull(Text),
    'For `MAILSCOUT_ENROLMENT_TOKEN` of the probe. It works once, within 24 hours. It is shown only ' +
      'once: null if an Idempotency-Key repeats the request',
    'mse1.Zr4f…8Qk.NzbL…x9s',
  ),
})
