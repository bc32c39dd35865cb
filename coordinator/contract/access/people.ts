import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import {
  at,
  ContactId,
  CustomerId,
  Etag,
  field,
  Id,
  Name,
  oneOf,
  orNull,
  partial,
  query,
  ScheduleId,
  Text,
  Time,
  Truth,
} from '../schemas.ts'
import { Email, Sessions } from './account.ts'
import { NewApiKey } from './api-keys.ts'

const { scope, customer_id } = NewApiKey.properties
const name = field(Name, 'The name, as shown in the audit log and incidents', 'Ann Lee')
const contact_id = field(Type.Union([ContactId, Type.Null()]), 'The contact that alerts this person, or null')

export const NewPerson = query({
  customer_id: field(customer_id, 'The customer, as for an API key. It cannot be changed later'),
  scope,
  name,
  email: Email,
  contact_id: Type.Optional(contact_id),
})
export const PersonChange = partial({ name, scope, contact_id })

const shown = {
  id: field(Id, 'The id, which the audit log shows as `api_key_id`'),
  customer_id: field(orNull(CustomerId), "The customer; null for the operator's staff"),
  scope,
  name,
  email: field(orNull(Text), 'The address to sign in with; null with single sign-on', 'ann@acme.example'),
  sign_in: field(oneOf('invited', 'password', 'single_sign_on'), 'How the person signs in', 'invited'),
  has_second_factor: field(Truth, 'True if signing in with the password also needs a code', false),
  invitation_expires_at: field(orNull(Time), 'When the open link expires; null if none', at('08:00:00.000')),
  contact_id,
  last_used_at: field(orNull(Time), 'When the person was last active, to the minute; null if never', null),
  etag: Etag,
}
export const Person = Type.Object(shown)
export const InvitedPerson = Type.Object({
  ...shown,
  url: field(
    orNull(Text),
    'The link at which the person chooses a password. It is shown only once; null in a replayed response',
    'https://mailscout.example/#invitation=9f2c41d07be85a36c1f04d92e7a8b503',
  ),
})
export const PersonSessions = Type.Object({ person_id: field(Id, 'The person'), sessions: Sessions })

const rules = {
  require_second_factor: field(
    Truth,
    'If true, people with a password and no second factor can do nothing until they have set one up',
    false,
  ),
}
export const SignInRules = Type.Object({ ...rules, etag: Etag })
export const SignInRulesChange = partial(rules)

const named = { id: field(Id, 'Its id'), name: field(Text, 'Its name', 'Mail on call') }
export const RemovalPreview = Type.Object({
  ...PersonSessions.properties,
  contact: Type.Union([Type.Object({ id: ContactId, customer_id: CustomerId, name }), Type.Null()], {
    description: 'The contact that is deleted too; null if there is none, or somebody else is linked to it',
  }),
  places: Type.Array(
    Type.Object({
      kind: field(oneOf('schedule', 'escalation_policy', 'system_alerts'), 'What it is', 'schedule'),
      ...named,
      needs_replacement: field(Truth, 'True if nobody would be left in a step, rotation or override', true),
    }),
    { description: 'Where the contact is alerted' },
  ),
  api_keys: Type.Array(Type.Object(named), {
    description: 'Valid keys that the person created, directly or with another key',
  }),
  feeds: Type.Array(Type.Object(named), {
    description: 'Schedules with a calendar feed, if the person is in them or has created their feed',
  }),
})
export const Removal = partial({
  replacement_contact_id: field(ContactId, 'Who takes the places that need a replacement'),
  replace_everywhere: field(Truth, 'Give the replacement all other places too', false),
  replace_api_keys: Type.Array(Id, {
    maxItems: 1000,
    uniqueItems: true,
    description: 'Keys from the preview to revoke and create again',
  }),
  replace_feeds: Type.Array(ScheduleId, {
    maxItems: 900,
    uniqueItems: true,
    description: 'Schedules from the preview whose feed gets a new URL',
  }),
})
const Replaced = Type.Object({
  ...named,
  secret: field(orNull(Text), 'The key or URL. It is shown only once; null in a replayed response', '…'),
})
export const Removed = Type.Object({
  api_keys: Type.Array(Replaced, { description: 'The new keys' }),
  feeds: Type.Array(Replaced, { description: 'The new calendar feeds' }),
})

nameSchemas({
  Person,
  NewPerson,
  PersonChange,
  InvitedPerson,
  PersonSessions,
  SignInRules,
  SignInRulesChange,
  PersonRemovalPreview: RemovalPreview,
  PersonRemoval: Removal,
  RemovedPerson: Removed,
})
