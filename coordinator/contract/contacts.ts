import { Type } from 'typebox'
import {
  ContactId,
  CustomerId,
  field,
  MethodId,
  Name,
  NewOwner,
  oneOf,
  orNull,
  partial,
  query,
  Text,
} from './schemas.ts'

/** Only a digit is required here: `readNumbers` knows the customer's country and what is stored. */
const Telephone = Type.String({
  maxLength: 64,
  pattern: '\\p{Nd}',
  expects: 'a phone number',
  description:
    "The phone number with + and country code, or in the national format of the customer's `country`",
  examples: ['+61412345678'],
})
const method = { kind: field(oneOf('sms'), 'How the contact is alerted', 'sms'), address: Telephone }
const name = field(Name, "The person's name, as shown to other contacts", 'Ann Lee')
const methods = Type.Array(query(method), {
  minItems: 1,
  maxItems: 10,
  description: 'The phone numbers. Every alert goes to all of them',
})
const settings = { name, methods }
export const NewContact = query({ customer_id: NewOwner, ...settings })
export const ContactChange = partial(settings)
export const Contact = Type.Object({
  id: ContactId,
  customer_id: CustomerId,
  name,
  methods: Type.Array(
    Type.Object({
      id: MethodId,
      ...method,
      notice: field(orNull(Text), 'Why SMS may not reach this number; null if no problem is known', null),
    }),
    { description: 'The phone numbers' },
  ),
})
