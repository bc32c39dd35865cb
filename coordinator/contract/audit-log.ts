import { Type } from 'typebox'
import { at, CustomerId, Detail, field, Id, orNull, Text, Time } from './schemas.ts'

export const AuditLine = Type.Object({
  id: field(Id, 'The id of the line', '01a20920-027c-72fb-8b00-88539d2c67ed'),
  at: field(Time, 'When it was done', at('15:57:02.460')),
  customer_id: field(orNull(CustomerId), 'Whose thing was changed; null: it belongs to the installation'),
  actor: field(Text, 'Who did it: the name of an API key, or a contact by SMS', 'contact Ann Lee by SMS'),
  api_key_id: field(orNull(Id), 'With which key; null: with none, or it is not known', null),
  action: field(Text, 'What was done', 'incident.acknowledge'),
  object: field(Text, 'To what, with its id', 'incident 01a2091d-8c3a-7739-b734-d7c1c7fde805'),
  object_name: field(orNull(Text), 'Its name or code; null: it has none, or is gone', 'K7QX'),
  detail: field(Detail, 'What was asked for, without secrets', {}),
})
