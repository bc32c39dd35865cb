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
  description: "The number with + and country code, or as it is dialled in the customer's `country`",
  examples: ['+61412345678'],
})
const method = { kind: field(oneOf('sms'), 'How the contact is paged', 'sms'), address: Telephone }
const name = field(Name, 'The name of the person, as other contacts see it', 'Ann Lee')
const methods = Type.Array(query(method), {
  minItems: 1,
  maxItems: 10,
  description: 'The phones. Each gets every page',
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
      notice: field(orNull(Text), 'Why an SMS may never arrive there; null: nothing speaks against it', null),
    }),
    { description: 'The phones' },
  ),
})
