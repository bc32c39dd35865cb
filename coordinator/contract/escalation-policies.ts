import { Type } from 'typebox'
import { ContactId, CustomerId, field, Name, NewOwner, PolicyId, partial, query } from './schemas.ts'

const Step = query({
  after_s: Type.Integer({
    minimum: 0,
    maximum: 86_400,
    examples: [300],
    description:
      'The delay after the previous step (for the first step, after the incident opens), in seconds',
  }),
  contact_ids: Type.Array(ContactId, {
    minItems: 1,
    maxItems: 20,
    uniqueItems: true,
    description: 'The contacts to alert at this step, all at the same time',
  }),
})
const settings = {
  name: field(Name, 'The name of the policy', 'Mail on call'),
  steps: Type.Array(Step, {
    minItems: 1,
    maxItems: 20,
    description: 'The steps, which run in order until someone acknowledges the incident',
  }),
  repeat: Type.Integer({
    minimum: 0,
    maximum: 20,
    examples: [2],
    description: 'How many times to repeat all steps if nobody acknowledges the incident',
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
