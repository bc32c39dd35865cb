/** A field for text of several lines, such as a certificate. */
import { type FieldProps, useField } from './fields.tsx'

export function TextArea(props: FieldProps) {
  const { id, label, value = '', set, attributes, note } = useField(props)
  return (
    <div class="field field-wide">
      <label for={id}>{label}</label>
      <textarea
        id={id}
        {...attributes}
        rows={3}
        autoCapitalize="off"
        spellcheck={false}
        value={String(value)}
        onInput={({ currentTarget }) =>
          set(currentTarget.value.trim() === '' ? undefined : currentTarget.value)
        }
      />
      {note}
    </div>
  )
}
