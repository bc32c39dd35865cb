/** Asks for a password or an API key, or links to the identity provider. */

import { useContext, useState } from 'preact/hooks'
import type { SignInError } from '../../contract/access/api-keys.ts'
import {
  Button,
  CredentialField,
  CredentialForm,
  EmailField,
  type Entered,
  PasswordField,
} from '../account/credential-form.tsx'
import { EntranceCard } from '../account/entrance-card.tsx'
import type { Credentials } from '../api/client.ts'
import { ApiError } from '../api/problem.ts'
import { helpHref, topics } from '../help/links.ts'
import { signInErrorFromHash, withQuery } from '../links.ts'
import { BrandingContext } from '../parts/brand.tsx'

const errors: Record<SignInError, string> = {
  unreachable: 'The identity provider cannot be reached. Try again, or sign in another way.',
  expired: 'The sign-in took more than 10 minutes, or this browser blocks cookies. Try again.',
  failed: 'The identity provider did not confirm the sign-in.',
  no_role: 'Your account has no role here. Ask an administrator: the audit log shows why.',
  no_customer: 'Your role names a customer that does not exist or is not unique. Ask the operator to fix it.',
}

function SingleSignOn({ url, servesCustomers }: { url: string; servesCustomers: boolean }) {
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
          {code === 'failed' && (servesCustomers ? ' Ask your provider.' : ' The server log has the reason.')}
        </p>
      )}
    </>
  )
}

type Props = {
  ssoUrl: string | null
  /** The visitor may be a customer, who cannot do anything on the server. */
  servesCustomers: boolean
  sentence: string | null
  signIn: (key: string, keep: boolean) => Promise<void>
  signInWithPassword: (credentials: Credentials) => Promise<void>
}

export function SignIn({ sentence, signIn, signInWithPassword, ssoUrl, servesCustomers }: Props) {
  const [usesKey, setUsesKey] = useState(false)
  /** A password that was right, and is sent again with the code. */
  const [accepted, setAccepted] = useState<Credentials | null>(null)
  const sendKey = ({ key = '', keep }: Entered) => signIn(key.replace(/\p{Cf}/gu, '').trim(), Boolean(keep))
  const sendPassword = async (entered: Entered) => {
    const credentials = { ...entered, keep: Boolean(entered.keep) }
    try {
      await signInWithPassword(credentials)
    } catch (error) {
      if (!(error instanceof ApiError && error.code === 'SECOND_FACTOR_REQUIRED')) throw error
      setAccepted(credentials)
    }
  }
  const wayBackIn = servesCustomers ? <AskProvider /> : <WayBackIn />
  if (accepted !== null)
    return (
      <EntranceCard key="code" title="Enter your code">
        <CredentialForm
          submit="Sign in"
          send={(entered) => signInWithPassword({ ...accepted, ...entered })}
          beside={<Button onClick={() => setAccepted(null)}>Back</Button>}
        >
          <CredentialField
            name="code"
            label="Code"
            hint="From your authenticator app, or one of your recovery codes"
            autoComplete="one-time-code"
            takesFocus
          />
        </CredentialForm>
        {wayBackIn}
      </EntranceCard>
    )
  return (
    <EntranceCard title="Sign in">
      {ssoUrl !== null && <SingleSignOn url={ssoUrl} servesCustomers={servesCustomers} />}
      <CredentialForm
        key={usesKey}
        submit="Sign in"
        send={usesKey ? sendKey : sendPassword}
        notice={sentence}
        beside={
          <Button onClick={() => setUsesKey(!usesKey)}>Use {usesKey ? 'a password' : 'an API key'}</Button>
        }
      >
        {usesKey ? (
          <CredentialField name="key" label="API key" autoComplete="current-password" isSecret takesFocus />
        ) : (
          <>
            <EmailField />
            <PasswordField />
          </>
        )}
        <label class="check">
          <input type="checkbox" name="keep" />
          Stay signed in for 30 days
        </label>
      </CredentialForm>
      {wayBackIn}
    </EntranceCard>
  )
}

const WayBackIn = () => (
  <p class="quiet small">
    No password, or locked out? Ask an administrator for a link, or run <code>mailscout sign-in</code> on the
    server.
  </p>
)

/** The link is for an administrator who has nobody to ask. */
function AskProvider() {
  const provider = useContext(BrandingContext).name ?? 'your provider'
  return (
    <p class="quiet small">
      No password, or locked out? Ask your administrator or <bdi>{provider}</bdi> for a link.{' '}
      <a href={helpHref(topics.lockedOut)}>If you run this service</a>
    </p>
  )
}
