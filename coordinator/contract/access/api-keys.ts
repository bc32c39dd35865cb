import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import {
  at,
  CustomerId,
  Etag,
  field,
  Id,
  Name,
  oneOf,
  orNull,
  partial,
  query,
  Text,
  Time,
  Truth,
} from '../schemas.ts'
import { ShownBranding } from '../settings/branding.ts'
import { Suspension } from './customers.ts'

const Scope = field(
  oneOf('operator', 'customer', 'read'),
  '`operator`: full access to all customers. `customer`: read and write access to one customer. `read`: ' +
    'read-only access to one customer, or to all if the key has no customer',
  'customer',
)
const name = field(Name, 'Who or what uses the key, as shown in the audit log and incidents', 'Ann Lee')
export const NewApiKey = query({
  // Access to all customers requires an explicit null, so that omitting the field cannot grant it by
  // accident.
  customer_id: Type.Optional(
    field(
      Type.Union([CustomerId, Type.Null()]),
      'The customer the key belongs to; a customer key implies its own customer. With scope `read`, null ' +
        'gives access to all customers',
      '01a10b1f-1afb-7650-a69e-0d37f2a74de4',
    ),
  ),
  scope: Scope,
  name: Type.Optional(name),
})

export const ApiKeyChange = partial({ name })

const shown = {
  id: field(Id, 'The id, which is also part of the key', '01a10b20-7caf-76b5-8a23-d5962217bead'),
  customer_id: field(orNull(CustomerId), 'The customer the key belongs to; null for an operator key'),
  scope: Scope,
  name: field(orNull(Text), 'Who uses the key; null if it has no name', 'Ann Lee'),
  single_sign_on: field(Truth, 'True if it stands for a person who signs in by single sign-on', false),
  created_at: field(Time, 'When it was created', '2026-10-05T08:14:00.879Z'),
  last_used_at: field(orNull(Time), 'Time of last use, to the minute; null if never', at('15:12:09.004')),
  revoked_at: field(orNull(Time), 'When it was revoked; null if it is still valid', null),
  etag: Etag,
}
export const ApiKey = Type.Object(shown)
export const CreatedApiKey = Type.Object({
  ...shown,
  key: field(
    orNull(Text),
    'The secret key. It is shown only once; null if the request is replayed with an Idempotency-Key',
    'msk_01a10b20-7caf-76b5-8a23-d5962217bead_…',
  ),
})

export const Me = Type.Object({
  scope: Scope,
  customer_id: field(orNull(CustomerId), 'The customer the key belongs to; null for an operator key'),
  suspension: Suspension,
  version: field(Text, 'The version of this coordinator', '0.2.0'),
  root_key: field(
    Text,
    "The installation's public root key, needed to configure a responder",
    '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo',
  ),
})

const SignedIn = Type.Object({
  key_id: field(Id, 'The id of the key'),
  name: field(Text, 'The name under which changes appear in the audit log', 'Ann Lee'),
  scope: Scope,
  customer_id: field(orNull(CustomerId), 'The customer the key belongs to; null for an operator key'),
  suspension: Suspension,
  may_set_password: field(Truth, 'True after a sign-in link, which allows `POST /account`', false),
  must_enrol: field(Truth, 'True if the session can do nothing but set up a second factor', false),
})
export const Session = Type.Object({
  me: Type.Union([SignedIn, Type.Null()], { description: 'Who is signed in; null if nobody' }),
  public_url: field(Text, 'The public URL of this installation', 'https://mailscout.example'),
  responder_installer: field(
    Text,
    "The command that downloads the responder's install.sh, checks its SHA-256, and runs it with the " +
      'options that follow. Empty before signing in',
    "sh -c '…' install.sh https://mailscout.example",
  ),
  phones_ring: field(
    Truth,
    'False if no alert can leave: SMS are only printed, and no other channel is in use. ' +
      'True before signing in',
    true,
  ),
  has_sms_gateway: field(Truth, 'False if SMS are only printed. True before signing in', true),
  unusable_channels: Type.Array(Type.String(), {
    description: 'The channels that lack a gateway or an account. Empty before signing in',
    examples: [['voice']],
  }),
  first_run: field(Truth, 'True if the operator has yet to confirm the public URL and networks', false),
  has_one_customer: field(Truth, 'True for an operator while there is exactly one customer', false),
  single_sign_on: field(Truth, 'True if a browser can sign in through an identity provider, at /sso', false),
  branding: ShownBranding,
  serves_customers: field(Truth, 'True if the operator has a name or logo, or customers can sign in', false),
})

/** The reason for a failed single sign-on, passed to the dashboard as `#sso=…`. */
export type SignInError = 'unreachable' | 'expired' | 'failed' | 'no_role' | 'no_customer'

nameSchemas({ Scope, ApiKey, NewApiKey, ApiKeyChange, CreatedApiKey, Me, SignedIn, Session })
