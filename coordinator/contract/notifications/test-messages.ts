import { Type } from 'typebox'
import { channelKinds } from '../../core/notifications/channels.ts'
import { nameSchemas } from '../names.ts'
import { ContactId, field, Id, MethodId, oneOf, orNull, query, Text } from '../schemas.ts'

export const NewTestMessage = query({
  contact_id: Type.Optional(
    field(ContactId, "The contact. Leave it out for one of the operator's destinations"),
  ),
  method_id: field(MethodId, "The contact's method, or the operator's destination"),
})

export const TestMessage = Type.Object({
  id: field(Id, 'The id of the test message, which a webhook gets as `webhook-id`'),
  channel: field(oneOf(...channelKinds), 'The channel', 'ntfy'),
  address: field(Text, 'The address, masked if it is a secret', 'https://ntfy.sh/***5f0c2a91be47'),
  outcome: field(
    Text,
    '`accepted`; `unavailable`: not accepted, and an alert would be retried; `refused`: not accepted; ' +
      '`gone`: the destination no longer exists; `unknown`: there was no clear response',
    'accepted',
  ),
  response: field(orNull(Text), "The provider's response, or what went wrong", '200 published as hwQ2YpKdmg'),
})

nameSchemas({ TestMessage, NewTestMessage })
