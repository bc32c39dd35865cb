import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { at, CustomerId, Detail, field, Id, orNull, Text, Time } from '../schemas.ts'

export const AuditLine = Type.Object({
  id: field(Id, 'The id of the entry', '01a20920-027c-72fb-8b00-88539d2c67ed'),
  at: field(Time, 'When the change was made', at('15:57:02.460')),
  customer_id: field(orNull(CustomerId), 'The customer affected; null for an installation-wide change'),
  actor: field(
    Text,
    'Who made it: the name of an API key, or a contact and the channel of their answer. A customer reads ' +
      "`operator` for the operator's people and keys",
    'contact Ann Lee by SMS',
  ),
  api_key_id: field(orNull(Id), 'The API key used; null if none, unknown or hidden', null),
  action: field(Text, 'The action', 'incident.acknowledge'),
  object: field(Text, "The object's type and id", 'incident 01a2091d-8c3a-7739-b734-d7c1c7fde805'),
  object_name: field(orNull(Text), "The object's name or code; null if it has none or was deleted", 'K7QX'),
  detail: field(Detail, 'The details of the request, without secrets', {}),
})

nameSchemas({ AuditLogEntry: AuditLine })
