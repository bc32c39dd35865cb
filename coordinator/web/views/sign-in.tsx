/** Asks for the API key. */
import { useState } from 'preact/hooks'
import { errorSentence } from '../api/problem.ts'
import { Logo } from '../parts/header.tsx'

export function SignIn({
  sentence,
  signIn,
}: {
  sentence: string | null
  signIn: (key: string, keep: boolean) => Promise<void>
}) {
  const [key, setKey] = useState('')
  const [keep, setKeep] = useState(false)
  const [busy, setBusy] = useState(false)
  const [fault, setFault] = useState(sentence)
  const submit = async (event: Event) => {
    event.preventDefault()
    const typed = key.replace(/\p{Cf}/gu, '').trim()
    if (typed === '') return setFault('Enter an API key first.')
    setBusy(true)
    try {
      await signIn(typed, keep)
    } catch (error) {
      setFault(errorSentence(error))
      setBusy(false)
    }
  }
  return (
    <main class="sign-in">
      <form class="panel sign-in-card" onSubmit={submit}>
        <p class="sign-in-brand">
          <Logo />
          Mailscout
        </p>
        <h1>Sign in</h1>
        <p class="quiet">Enter your API key to open the dashboard.</p>
        <label class="field">
          <span>API key</span>
          <input
            type="password"
            autoComplete="current-password"
            spellcheck={false}
            value={key}
            onInput={(event) => setKey(event.currentTarget.value)}
            aria-describedby="key-help"
            aria-invalid={fault !== null}
          />
        </label>
        <label class="check">
          <input type="checkbox" checked={keep} onChange={() => setKeep(!keep)} />
          Stay signed in for 30 days instead of 12 hours
        </label>
        {fault !== null && (
          <p class="field-fault" role="alert">
            {fault}
          </p>
        )}
        <button type="submit" class="button button-primary button-wide" disabled={busy}>
          {busy ? 'Checking…' : 'Sign in'}
        </button>
        <p class="quiet small" id="key-help">
          No key? Run <code>mailscout sign-in</code> on the server for a link that signs you in, or ask the
          operator for a key.
        </p>
      </form>
    </main>
  )
}
