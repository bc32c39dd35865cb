import { Type } from 'typebox'
import { ContactId, CustomerId, field, Name, NewOwner, PolicyId, partial, query } from './schemas.ts'

const Step = query({
  after_s: Type.Integer({
    minimum: 0,
    maximum: 86_400,
    examples: [300],
    description: 'How long to wait after the step before, or after the incident opened, in seconds',
  }),
  contact_ids: Type.Array(ContactId, {
    minItems: 1,
    maxItems: 20,
    uniqueItems: true,
    description: 'The contacts who are paged, all at once',
  }),
})
const settings = {
  name: field(Name, 'The name of the policy', 'Mail on call'),
  steps: Type.Array(Step, {
    minItems: 1,
    maxItems: 20,
    description: 'Taken one after the other until somebody acknowledges',
  }),
  repeat: Type.Integer({
    minimum: 0,
    maximum: 20,
    examples: [2],
    description: 'How often to start over from the first step while nobody acknowledges',
  }),
}
const { repeat, ...required } = settings
export const NewPolicy = query({
  customer_id: NewOwner,
  ...required,
  repeat: Type.Optional(repeat),
})
export const PolicyChange = partial(settings)
export const Policy = Type.Object({ id: PolicyId, customer_id: CustomerId, ...settings })
