import { Type } from 'typebox'
import { ContactId, CustomerId, field, Id, oneOf, orNull, query, Text, Time } from './schemas.ts'

export const NewTest = Type.With(
  query({
    contact_id: Type.Optional(
      field(ContactId, "Whose phone to test. Left out: the operator's own, `MAILSCOUT_OPERATOR_PHONE`"),
    ),
    address: Type.Optional(
      Type.String({
        maxLength: 40,
        expects: 'a phone number of the contact, where it has several',
        description: 'Which phone, if the contact has several',
        examples: ['+61412345678'],
      }),
    ),
    gateway: Type.Optional(
      Type.String({
        maxLength: 32,
        expects:
          "the name of a gateway, to try it alone (an operator's key); without it, it goes as a page would",
        description:
          'The name of a gateway, to try only that one. Only an operator may choose. Left out: the SMS ' +
          'goes as a page would',
        examples: ['twilio'],
      }),
    ),
  }),
  { examples: [{ contact_id: '01a10b26-20b4-7951-9d9d-c9f81818e811' }] },
)
export const Answer = query({
  arrived: Type.Optional(
    Type.Boolean({ default: true, description: 'Whether it arrived, as the person with the phone says' }),
  ),
})

const Attempt = Type.Object({
  gateway: field(Text, 'The name of the gateway', 'twilio'),
  outcome: field(Text, '`accepted`, `refused`, `unavailable`, `queued` or `unknown`', 'accepted'),
  said: field(orNull(Text), 'What it answered; null: nothing', 'queued'),
})

export const SmsTest = Type.Object({
  id: field(Id, 'The id of the test SMS', '01a10b38-483b-7aeb-90ed-a82f8f6d0558'),
  customer_id: field(orNull(CustomerId), "The contact's customer; null: it went to the operator's own phone"),
  address: field(Text, 'The phone number', '+61412345678'),
  state: field(
    oneOf('sending', 'accepted', 'not_accepted', 'unknown'),
    '`unknown`: a gateway did not answer, or the coordinator was stopped meanwhile. The SMS is not sent ' +
      'again',
    'accepted',
  ),
  attempts: Type.Array(Attempt, { description: 'Each gateway that was tried. Only operators see them' }),
  created_at: field(Time, 'When it was asked for', '2026-10-05T08:40:00.315Z'),
  arrived: field(
    Type.Union([Type.Boolean(), Type.Null()]),
    'Whether it arrived; null: nobody has said yet',
    true,
  ),
  answered_at: field(orNull(Time), 'When somebody said so; null: nobody has', '2026-10-05T08:40:41.002Z'),
})
