/** The steps of a policy, edited as the ladder that an incident shows. */
import { useState } from 'preact/hooks'
import type { PolicyStep } from '../../../core/alerting/escalation.ts'
import type { Contact, Schedule } from '../../api/resources.ts'
import { hoursText } from '../../costs/hours.ts'
import { blankDestination, DestinationFields } from '../../forms/destination-fields.tsx'
import { EntryButton, useEntries } from '../../forms/entries.tsx'
import { Choices, Field } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { Modal } from '../../parts/dialog.tsx'
import { useShowSecrets } from '../../parts/new-secrets.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { looks, Rung } from '../../parts/rungs.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { NightFields } from './nights.tsx'

export function LadderFields({ customerId }: { customerId: string }) {
  const contacts = useAll('/contacts', customerId)
  const schedules = useAll('/schedules', customerId)
  return (
    <Loaded of={contacts} what="the contacts">
      {(contacts) => (
        <Loaded of={schedules} what="the schedules">
          {(schedules) => <Ladder customerId={customerId} stored={contacts} schedules={schedules} />}
        </Loaded>
      )}
    </Loaded>
  )
}

function Ladder({
  customerId,
  stored,
  schedules,
}: {
  customerId: string
  stored: Contact[]
  schedules: Schedule[]
}) {
  const { entries, isFull, canRemove, add, remove } = useEntries('steps')
  const { set, showModal } = useForm()
  const [added, setAdded] = useState<Contact[]>([])
  const contacts = [...stored, ...added]
  const steps = entries as Partial<PolicyStep>[]
  const addContact = (then: (id: string) => void) => () => {
    const onAdded = (contact: Contact) => {
      setAdded([...added, contact])
      then(contact.id)
    }
    showModal(<NewContact customerId={customerId} onAdded={onAdded} onClose={() => showModal(null)} />)
  }
  const onCall = schedules.map(({ id, name, hours }) => ({
    id,
    name: hours ? `${name} (${hoursText(hours)})` : name,
  }))
  return (
    <div class="ladder ladder-form field-wide">
      <ol>
        {steps.map(({ contact_ids = [] }, index) => (
          <Rung
            key={index}
            look={looks.planned}
            title={`Step ${index + 1}`}
            tools={
              canRemove && (
                <EntryButton label={`Remove step ${index + 1}`} sign="✕" act={() => remove(index)} />
              )
            }
          >
            <div class="fields">
              <Field
                name={`steps.${index}.after_s`}
                label={index === 0 ? 'Wait after the incident opens' : 'If nobody has acknowledged after'}
                placeholder={index === 0 ? '0 s' : 'e.g. 10 min'}
                hint={index === 0 ? '' : `Counted from step ${index}`}
              />
              <Choices name={`steps.${index}.contact_ids`} label="Contacts to alert" options={contacts}>
                <button
                  type="button"
                  class="button button-small"
                  onClick={addContact((id) => set(`steps.${index}.contact_ids`, [...contact_ids, id]))}
                >
                  New contact
                </button>
              </Choices>
              {onCall.length > 0 && (
                <Choices
                  name={`steps.${index}.schedule_ids`}
                  options={onCall}
                  hint={
                    steps[index]?.schedule_ids?.length
                      ? 'If this step reaches nobody, the next one follows at once'
                      : ''
                  }
                />
              )}
              {index === 0 && <NightFields contacts={contacts} addContact={addContact} />}
            </div>
          </Rung>
        ))}
        {!isFull && (
          <li>
            <button type="button" class="button" onClick={() => add({ after_s: 600 })}>
              Add step
            </button>
          </li>
        )}
        <Rung look={{ ...looks.planned, shape: 'clock' }} title="After the last step">
          <div class="fields">
            <RepeatFields />
          </div>
        </Rung>
      </ol>
    </div>
  )
}

const repeats = optionsFrom({
  always: 'Start again, until somebody does',
  some: 'Start again a few times',
  never: 'Stop alerting',
})
const repeatHints: Record<string, string> = {
  always: 'After 15 minutes, and once an hour after four rounds',
  some: 'After 15 minutes',
}

function RepeatFields() {
  const { values, set } = useForm()
  const [chosen, setChosen] = useState(
    values.repeat_until_acknowledged ? 'always' : values.repeat ? 'some' : 'never',
  )
  const choose = (how: string) => {
    setChosen(how)
    set('repeat_until_acknowledged', how === 'always')
    set('repeat', how === 'some' ? values.repeat || 2 : 0)
  }
  return (
    <>
      <Select
        label="If nobody has acknowledged"
        hint={repeatHints[chosen] ?? ''}
        options={repeats}
        value={chosen}
        onChange={choose}
      />
      {chosen === 'some' && <Field name="repeat" label="How many times" />}
    </>
  )
}

type NewProps = { customerId: string; onAdded: (contact: Contact) => void; onClose: () => void }

function NewContact({ customerId: customer_id, onAdded, onClose }: NewProps) {
  const { hasSmsGateway, reload } = useSession()
  const showSecrets = useShowSecrets()
  return (
    <Modal title="New contact" onClose={onClose}>
      {(close) => (
        <Form
          request="POST /contacts"
          initial={{ customer_id, methods: [blankDestination(hasSmsGateway)] }}
          submit="Add contact"
          onDone={(contact) => {
            onAdded(contact)
            close()
            showSecrets(contact.methods)
            reload()
          }}
          beside={
            <button type="button" class="button" onClick={close}>
              Cancel
            </button>
          }
        >
          <Field name="name" label="Contact name" />
          <DestinationFields name="methods.0" />
        </Form>
      )}
    </Modal>
  )
}
