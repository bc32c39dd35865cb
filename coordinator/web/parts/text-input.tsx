/** A labelled text field outside a `Form`, for input that is not sent as one request. */
import { useId } from 'preact/hooks'

type Props = {
  label: string
  value: string
  onInput: (value: string) => void
  type?: 'text' | 'password'
  hint?: string
  /** Shown instead of the hint. */
  error?: string | undefined
  example?: string
}

export function TextInput({ label, value, onInput, type = 'text', hint, error, example }: Props) {
  const id = useId()
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input
        id={id}
        type={type as 'text'}
        autoComplete={type === 'password' ? 'new-password' : 'off'}
        autoCapitalize="off"
        spellcheck={false}
        placeholder={example && `e.g. ${example}`}
        aria-invalid={error !== undefined}
        aria-describedby={`${id}-note`}
        value={value}
        onInput={(event) => onInput(event.currentTarget.value)}
      />
      <p id={`${id}-note`} class={error ? 'field-error' : 'field-hint'}>
        {error ?? hint}
      </p>
    </div>
  )
}
