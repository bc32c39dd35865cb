/** A one-line input for labels, as in `server=mx7, plan=gold`. */
import { useState } from 'preact/hooks'
import { type Labels, labelPairs, readLabelFilter } from '../../core/access/labels.ts'
import { useField } from './fields.tsx'

/** Unreadable text stays a string, which the coordinator rejects. */
const read = (text: string) => (text.trim() === '' ? {} : (readLabelFilter(text) ?? text))
const write = (value: unknown) => (typeof value === 'string' ? value : labelPairs(value as Labels).join(', '))

export function LabelsField({ hint }: { hint: string }) {
  const { id, label, value = {}, set, attributes, note } = useField({ name: 'labels', hint })
  // Keep the text as typed while it still parses to the current value.
  const [typed, setTyped] = useState('')
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input
        id={id}
        {...attributes}
        type="text"
        autoComplete="off"
        autoCapitalize="off"
        spellcheck={false}
        placeholder="e.g. server=mx7"
        value={write(read(typed)) === write(value) ? typed : write(value)}
        onInput={({ currentTarget }) => {
          setTyped(currentTarget.value)
          set(read(currentTarget.value))
        }}
      />
      {typeof value === 'string' && attributes['aria-invalid'] ? (
        <p id={attributes['aria-describedby']} class="field-error">
          Write each label once, as NAME=VALUE, with commas between them.
        </p>
      ) : (
        note
      )}
    </div>
  )
}
