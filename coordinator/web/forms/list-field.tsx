/** A one-line input for a list of short values, separated by commas or spaces. */
import { useState } from 'preact/hooks'
import { type FieldProps, useField } from './fields.tsx'

const read = (text: string): string[] => text.match(/[^\s,;]+/g) ?? []

export function ListField(props: FieldProps) {
  const { id, label, node, value = [], set, attributes, note } = useField(props)
  const [typed, setTyped] = useState((value as string[]).join(', '))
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
        placeholder={node.items?.examples ? `e.g. ${node.items.examples[0]}` : ''}
        value={typed}
        onInput={({ currentTarget }) => {
          setTyped(currentTarget.value)
          set(read(currentTarget.value))
        }}
      />
      {note}
    </div>
  )
}
