import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { CustomerId, field, Id, oneOf, orNull, query, Text } from '../schemas.ts'

const Holder = Type.Object({
  id: field(Id, 'The id of the person or key'),
  name: field(orNull(Text), 'The name; null for a key without one', 'Ann Lee'),
  kind: field(oneOf('user', 'invitation', 'single_sign_on', 'api_key'), 'What it is', 'user'),
  scope: field(oneOf('operator', 'read'), 'Whether it may change everything, or only read', 'read'),
})
const customer = Type.Object({
  id: field(CustomerId, 'The id of the customer'),
  name: field(Text, 'The name of the customer', 'Acme'),
})

export const OperatorAccess = Type.Object({
  first_customer: Type.Union([customer, Type.Null()], { description: 'The oldest customer, or null' }),
  holders: Type.Array(Holder, { description: 'By name, without the caller' }),
})
export const AccessLimit = query({ customer_id: field(CustomerId, 'The only customer that it will see') })

nameSchemas({ OperatorAccess, AccessLimit })
