import { Type } from 'typebox'
import {
  at,
  CustomerId,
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
} from './schemas.ts'

/** What a key may do. */
const Scope = field(
  oneOf('operator', 'customer', 'read'),
  '`operator`: everything, for all customers. `customer`: read and change what belongs to one customer. ' +
    '`read`: only read it, or everything if the key has no customer',
  'customer',
)
const name = field(Name, 'The person or program that holds it, as logs and incidents name them', 'Ann Lee')
export const NewApiKey = query({
  // Left out it is refused: a forgotten customer must not open all of them.
  customer_id: Type.Optional(
    field(
      Type.Union([CustomerId, Type.Null()]),
      "Whose key it is; a customer's key implies it. null with scope `read`: it reads all customers",
      '01a10b1f-1afb-7650-a69e-0d37f2a74de4',
    ),
  ),
  scope: Scope,
  name: Type.Optional(name),
})

export const ApiKeyChange = partial({ name })

const shown = {
  id: field(Id, 'The id of the key, which is also part of it', '01a10b20-7caf-76b5-8a23-d5962217bead'),
  customer_id: field(orNull(CustomerId), "The customer whose key it is; null: it is an operator's"),
  scope: Scope,
  name: field(orNull(Text), 'Who holds it; null: it has no name', 'Ann Lee'),
  created_at: field(Time, 'When it was created', '2026-10-05T08:14:00.879Z'),
  last_used_at: field(orNull(Time), 'When it was last used, to the minute; null: never', at('15:12:09.004')),
  revoked_at: field(orNull(Time), 'When it was revoked; null: it is in force', null),
}
export const ApiKey = Type.Object(shown)
export const CreatedApiKey = Type.Object({
  ...shown,
  key: field(
    orNull(Text),
    'The key itself. It is shown only once: null if an Idempotency-Key repeats the request',
    'msk_01a10b20-7caf-76b5-8a23-d5962217bead_…',
  ),
})

export const Me = Type.Object({
  scope: Scope,
  customer_id: field(orNull(CustomerId), "The customer whose key it is; null: it is an operator's"),
  version: field(Text, 'The version of this coordinator', '0.2.0'),
  root_key: field(
    Text,
    "The installation's public root key, which every responder is set up with",
    '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo',
  ),
})

export const Person = Type.Object({
  key_id: field(Id, 'The id of the key'),
  name: field(Text, 'Under which name changes are logged', 'Ann Lee'),
  scope: Scope,
  customer_id: field(orNull(CustomerId), "The customer whose key it is; null: it is an operator's"),
})
export const Session = Type.Object({
  me: Type.Union([Person, Type.Null()], { description: 'Who is signed in; null: nobody' }),
  public_url: field(Text, 'Where others reach this installation', 'https://mailscout.example'),
  phones_ring: field(Truth, 'false: `console` is the only gateway, and SMS are merely printed', true),
})
