import type { Contact, EscalationPolicy } from '../api/resources.ts'
import { Choices, Entries, Field } from '../forms/fields.tsx'
import { withQuery } from '../links.ts'
import { Empty, Loaded } from '../parts/panel.tsx'
import { useAll } from '../state/lists.ts'
import { several } from '../words/numbers.ts'
import type { Collection, FieldsProps } from './collection.tsx'

export const policies: Collection<EscalationPolicy> = {
  path: 'escalation-policies',
  title: 'Escalation',
  one: 'policy',
  about: 'Who is woken first, and who next while nobody acknowledges. Each monitor names its policy.',
  owned: 'always',
  blank: () => ({ steps: [{ after_s: 0 }], repeat: 0 }),
  Fields,
  Summary({ item: { steps, repeat } }) {
    const people = new Set(steps.flatMap(({ contact_ids }) => contact_ids)).size
    const rounds = several(repeat + 1, 'round')
    return `${several(people, 'contact')} in ${several(steps.length, 'step')}, ${rounds}`
  },
  Loss: () => (
    <p>Its steps go with it, and its contacts stay. Monitors that use it must first get another one.</p>
  ),
}

function Fields({ customerId }: FieldsProps) {
  return (
    <>
      <Field name="name" />
      <Field name="repeat" />
      <Loaded of={useAll<Contact>('/contacts', customerId)} what="the contacts">
        {(contacts) =>
          contacts.length === 0 ? (
            <Empty title="There is nobody to wake yet.">
              <a href={withQuery('#/contacts/new', { customer: customerId })}>Add a contact</a>
            </Empty>
          ) : (
            <Entries name="steps" one="step" blank={{ after_s: 600 }}>
              {(step) => (
                <>
                  <Field name={`${step}.after_s`} />
                  <Choices name={`${step}.contact_ids`} label="Who is woken" options={contacts} />
                </>
              )}
            </Entries>
          )
        }
      </Loaded>
    </>
  )
}
