/**
 * A form for passwords and codes. Unlike `Form`, it needs no session and no role. It reads its fields when it
 * is submitted, because password managers may fill them without an event.
 */
import { type ComponentChildren, createContext } from 'preact'
import { useContext, useEffect, useId, useRef, useState } from 'preact/hooks'
import { passwordLengthMin } from '../../core/access/passwords.ts'
import { ApiError, errorSentence } from '../api/problem.ts'
import './account.css'

export type Entered = Record<string, string>
type FieldErrors = ApiError['errors']

const ErrorContext = createContext<FieldErrors>([])

type Props = {
  submit: string
  send: (entered: Entered) => Promise<unknown>
  /** An error to show until the form is submitted. */
  notice?: string | null
  beside?: ComponentChildren
  children: ComponentChildren
}

export function CredentialForm({ submit, send, notice = null, beside, children }: Props) {
  const form = useRef<HTMLFormElement>(null)
  const [busy, setBusy] = useState(false)
  const [failure, setFailure] = useState({ sentence: notice, fields: [] as FieldErrors })
  useEffect(() => form.current?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus(), [failure])
  const onSubmit = async (event: Event) => {
    event.preventDefault()
    if (busy || form.current === null) return
    const { elements } = form.current
    setBusy(true)
    setFailure({ sentence: null, fields: [] })
    try {
      await send(Object.fromEntries(new FormData(form.current)) as Entered)
    } catch (error) {
      const fields =
        error instanceof ApiError ? error.errors.filter(({ field }) => elements.namedItem(field)) : []
      setFailure({ sentence: fields.length > 0 ? null : errorSentence(error), fields })
    }
    setBusy(false)
  }
  return (
    <form class="credentials" method="post" ref={form} onSubmit={onSubmit}>
      <ErrorContext value={failure.fields}>{children}</ErrorContext>
      {failure.sentence !== null && (
        <p class="field-error" role="alert">
          {failure.sentence}
        </p>
      )}
      <div class="actions">
        <button type="submit" class="button button-primary" aria-disabled={busy}>
          {submit}
        </button>
        {beside}
      </div>
    </form>
  )
}

type FieldProps = {
  name: string
  label: string
  autoComplete: 'username' | 'current-password' | 'new-password' | 'one-time-code'
  isSecret?: boolean
  inputMode?: 'email' | 'numeric'
  hint?: string
  /** A value that cannot be edited. */
  fixed?: string | undefined
  takesFocus?: boolean
}

export function CredentialField({ label, isSecret, hint, fixed, takesFocus, ...attributes }: FieldProps) {
  const id = useId()
  const input = useRef<HTMLInputElement>(null)
  const error = useContext(ErrorContext).find(({ field }) => field === attributes.name)
  useEffect(() => {
    if (takesFocus) input.current?.focus()
  }, [takesFocus])
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input
        {...attributes}
        {...(fixed !== undefined && { value: fixed, readOnly: true })}
        id={id}
        ref={input}
        type={(isSecret ? 'password' : 'text') as 'text'}
        required
        autoCapitalize="off"
        spellcheck={false}
        aria-invalid={error !== undefined}
        aria-describedby={`${id}-note`}
      />
      <p id={`${id}-note`} class={error ? 'field-error' : 'field-hint'} aria-live="polite">
        {error ? `${label} ${error.message}.` : hint}
      </p>
    </div>
  )
}

/** Not `type="email"`, with which browsers reject international addresses. */
export const EmailField = ({ fixed }: { fixed?: string }) => (
  <CredentialField
    name="email"
    label="E-mail address"
    autoComplete="username"
    inputMode="email"
    fixed={fixed}
  />
)

export const PasswordField = ({ label = 'Password', takesFocus = false }) => (
  <CredentialField
    name="password"
    label={label}
    autoComplete="current-password"
    isSecret
    takesFocus={takesFocus}
  />
)

export const NewPasswordField = ({ name = 'password', label = 'Password' }) => (
  <CredentialField
    name={name}
    label={label}
    autoComplete="new-password"
    isSecret
    hint={`At least ${passwordLengthMin} characters. A few unrelated words work well.`}
  />
)

export const Button = ({ onClick, children }: { onClick: () => unknown; children: ComponentChildren }) => (
  <button type="button" class="button" onClick={onClick}>
    {children}
  </button>
)
