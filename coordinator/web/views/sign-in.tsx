/** Asks for the API key, or links to the identity provider. */
import { useState } from 'preact/hooks'
import type { SignInError } from '../../contract/access/api-keys.ts'
import { errorSentence } from '../api/problem.ts'
import { signInErrorFromHash, withQuery } from '../links.ts'
import { Logo } from '../parts/header.tsx'

const errors: Record<SignInError, string> = {
  unreachable: 'The identity provider cannot be reached. Try again, or sign in with an API key.',
  expired: 'The sign-in took more than 10 minutes, or this browser blocks cookies. Try again.',
  failed: 'The identity provider did not confirm the sign-in. The server log has the reason.',
  no_role: 'Your account has no role in Mailscout. Ask the operator to add your group or verified address.',
  no_customer: 'Your role names a customer that does not exist or is not unique. Ask the operator to fix it.',
}

function SingleSignOn({ url }: { url: string }) {
  const code = signInErrorFromHash(location.hash)
  const error = Object.entries(errors).find(([name]) => name === code)?.[1]
  const page = location.hash.startsWith('#/') ? location.hash : undefined
  return (
    <>
      <a class="button button-primary button-wide" href={withQuery(url, { page })}>
        Continue with single sign-on
      </a>
      {error !== undefined && (
        <p class="field-error" role="alert">
          {error}
        </p>
      )}
    </>
  )
}

export function SignIn({
  sentence,
  signIn,
  ssoUrl,
}: {
  ssoUrl: string | null
  sentence: string | null
  signIn: (key: string, keep: boolean) => Promise<void>
}) {
  const [key, setKey] = useState('')
  const [keep, setKeep] = useState(false)
  const [busy, setBusy] = useState(false)
  const [error, setError] = useState(sentence)
  const submit = async (event: Event) => {
    event.preventDefault()
    const typed = key.replace(/\p{Cf}/gu, '').trim()
    if (typed === '') return setError('Enter an API key first.')
    setBusy(true)
    try {
      await signIn(typed, keep)
    } catch (error) {
      setError(errorSentence(error))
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
        {ssoUrl !== null && <SingleSignOn url={ssoUrl} />}
        <p class="quiet">
          {ssoUrl === null ? 'Enter your API key to open the dashboard.' : 'Or use an API key.'}
        </p>
        <label class="field">
          <span>API key</span>
          <input
            type="password"
            autoComplete="current-password"
            spellcheck={false}
            value={key}
            onInput={(event) => setKey(event.currentTarget.value)}
            aria-describedby="key-help"
            aria-invalid={error !== null}
          />
        </label>
        <label class="check">
          <input type="checkbox" checked={keep} onChange={() => setKeep(!keep)} />
          Stay signed in for 30 days instead of 12 hours
        </label>
        {error !== null && (
          <p class="field-error" role="alert">
            {error}
          </p>
        )}
        <button
          type="submit"
          class={`button button-wide${ssoUrl === null ? ' button-primary' : ''}`}
          disabled={busy}
        >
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
