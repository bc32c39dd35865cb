/** The external ID and labels of a customer or monitor. They are folded away until they are used. */
import { useState } from 'preact/hooks'
import { type Labels, labelPairs, readLabelFilter } from '../../core/access/labels.ts'
import { Field, useField } from './fields.tsx'
import { useForm } from './form.tsx'

/** Unparsable text stays a string, which the coordinator rejects. */
const read = (text: string) => (text.trim() === '' ? {} : (readLabelFilter(text) ?? text))

export function IdentifierFields() {
  const hint = 'NAME=VALUE, separated by commas'
  const { id, label, value = {}, set, attributes, note } = useField({ name: 'labels', hint })
  const [typed, setTyped] = useState(labelPairs(value as Labels).join(', '))
  const { external_id } = useForm().values
  const [isOpen] = useState(typed !== '' || external_id !== undefined)
  return (
    <details class="disclose field-wide" open={isOpen}>
      <summary>Labels and external ID</summary>
      <div class="fields">
        <div class="field">
          <label for={id}>{label}</label>
          <input
            id={id}
            {...attributes}
            autoComplete="off"
            autoCapitalize="off"
            spellcheck={false}
            placeholder="e.g. server=mx7, plan=gold"
            value={typed}
            onInput={({ currentTarget }) => {
              setTyped(currentTarget.value)
              set(read(currentTarget.value))
            }}
          />
          {note}
        </div>
        <Field name="external_id" hint="Its ID in another system, such as billing" />
      </div>
    </details>
  )
}
