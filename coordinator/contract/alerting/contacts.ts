import { Type } from 'typebox'
import { OnboardingId } from '../labels.ts'
import { nameSchemas } from '../names.ts'
import { NewDestination, ShownDestination } from '../notifications/destinations.ts'
import { ContactId, CustomerId, Etag, field, Name, NewOwnerOrTeam, partial, query } from '../schemas.ts'

export const destinationsMax = 10

const name = field(Name, "The person's name, as shown to other contacts", 'Ann Lee')
const methods = Type.Array(NewDestination, {
  minItems: 1,
  maxItems: destinationsMax,
  description: 'How the contact is alerted. Every alert goes to all of them',
})
const settings = { name, methods, external_id: Type.Optional(OnboardingId) }
export const NewContact = query({ customer_id: NewOwnerOrTeam, ...settings })
export const ContactChange = partial(settings)
export const Contact = Type.Object({
  id: ContactId,
  customer_id: CustomerId,
  name,
  external_id: OnboardingId,
  methods: Type.Array(ShownDestination, { description: 'How the contact is alerted' }),
  etag: Etag,
})

nameSchemas({ Contact, NewContact, ContactChange })
