/** A field for a JSON object. Other input is kept as a string, which the form may accept or reject. */
import { useState } from 'preact/hooks'
import { type FieldProps, useField } from './fields.tsx'
import { exampleText } from './labels.ts'
import { jsonObject } from './typed.ts'

export function JsonField(props: FieldProps) {
  const { id, label, node, value, set, attributes, note } = useField(props)
  const read = (text: string) => (text.trim() === '' ? undefined : jsonObject.read(text))
  // Keep the typed formatting while the text still parses to the current value.
  const [typed, setTyped] = useState('')
  const isTyped = JSON.stringify(read(typed)) === JSON.stringify(value)
  return (
    <div class="field field-wide">
      <label for={id}>{label}</label>
      <textarea
        id={id}
        {...attributes}
        rows={3}
        autoCapitalize="off"
        spellcheck={false}
        placeholder={exampleText(node)}
        value={isTyped ? typed : value === undefined ? '' : jsonObject.write(value)}
        onInput={({ currentTarget }) => {
          setTyped(currentTarget.value)
          set(read(currentTarget.value))
        }}
      />
      {note}
    </div>
  )
}
