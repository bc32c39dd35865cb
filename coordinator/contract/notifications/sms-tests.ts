import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { ContactId, CustomerId, field, Id, oneOf, orNull, query, Text, Time } from '../schemas.ts'

export const NewTest = Type.With(
  query({
    contact_id: Type.Optional(
      field(ContactId, "The recipient. Default: the operator's phone (`MAILSCOUT_OPERATOR_PHONE`)"),
    ),
    address: Type.Optional(
      Type.String({
        maxLength: 40,
        expects: 'a phone number',
        description:
          'The phone number to test, if the contact or the operator has several. With `gateway` and ' +
          'without `contact_id`, it may be any number',
        examples: ['+61412345678'],
      }),
    ),
    gateway: Type.Optional(
      Type.String({
        maxLength: 32,
        expects:
          "the name of a gateway, to try it alone (an operator's key); without it, it goes as a page would",
        description:
          'The name of a single gateway to test (operators only). By default, the SMS is routed like an ' +
          'alert',
        examples: ['twilio'],
      }),
    ),
  }),
  { examples: [{ contact_id: '01a10b26-20b4-7951-9d9d-c9f81818e811' }] },
)
export const Answer = query({
  arrived: Type.Optional(
    Type.Boolean({ default: true, description: 'Whether the recipient received the SMS' }),
  ),
})

const Attempt = Type.Object({
  gateway: field(Text, 'The name of the gateway', 'twilio'),
  outcome: field(Text, '`accepted`, `refused`, `unavailable`, `queued` or `unknown`', 'accepted'),
  said: field(orNull(Text), "The gateway's response; null if there was none", 'queued'),
})

export const SmsTest = Type.Object({
  id: field(Id, 'The id of the test SMS', '01a10b38-483b-7aeb-90ed-a82f8f6d0558'),
  customer_id: field(orNull(CustomerId), "The contact's customer; null for a test of the operator's phone"),
  address: field(Text, 'The phone number', '+61412345678'),
  state: field(
    oneOf('sending', 'accepted', 'not_accepted', 'unknown'),
    'The sending status. `unknown`: a gateway did not respond, or the coordinator was stopped while ' +
      'sending. The SMS is not sent again',
    'accepted',
  ),
  attempts: Type.Array(Attempt, { description: 'The gateways that were tried. Visible to operators only' }),
  created_at: field(Time, 'When it was requested', '2026-10-05T08:40:00.315Z'),
  arrived: field(
    Type.Union([Type.Boolean(), Type.Null()]),
    'Whether the SMS was received, as a person or a delivery receipt has reported; null if neither has',
    true,
  ),
  receipt: field(
    orNull(Text),
    'What its delivery receipt says; null without one. Visible to operators only',
    'delivered',
  ),
  answered_at: field(orNull(Time), 'When that was reported; null if not yet', '2026-10-05T08:40:41.002Z'),
})

nameSchemas({ SmsTest, NewSmsTest: NewTest, SmsTestAnswer: Answer, SmsAttempt: Attempt })
