/** A one-line input for a list of short values, separated by commas or spaces. */
import { useState } from 'preact/hooks'
import { type FieldProps, useField } from './fields.tsx'
import { exampleText } from './labels.ts'

const read = (text: string): string[] => text.match(/[^\s,;]+/g) ?? []

export function ListField(props: FieldProps) {
  const { id, label, node, value = [], set, attributes, note } = useField(props)
  const written = (value as string[]).join(', ')
  // Keep the text as typed while it still parses to the current value.
  const [typed, setTyped] = useState('')
  return (
    <div class="field field-wide">
      <label for={id}>{label}</label>
      <input
        id={id}
        {...attributes}
        type="text"
        autoComplete="off"
        autoCapitalize="off"
        spellcheck={false}
        placeholder={exampleText(node.items ?? {})}
        value={read(typed).join(', ') === written ? typed : written}
        onInput={({ currentTarget }) => {
          setTyped(currentTarget.value)
          set(read(currentTarget.value))
        }}
      />
      {note}
    </div>
  )
}
