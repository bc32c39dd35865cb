/** What the ticked proposals need from the user. Each part shows only while one of them needs it. */

import { useId } from 'preact/hooks'
import type { Discovery } from '../../api/resources.ts'
import { TextInput } from '../../parts/text-input.tsx'
import { UntrustedCertificates } from './certificates.tsx'
import { needsOAuth, needsPassword, passwordHosts, type Selection, userOf } from './selection.ts'

type Props = { selection: Selection; onType: (typed: Partial<Selection>) => void }

export function Login({ selection, discovery, onType }: Props & { discovery: Discovery }) {
  const isAppPassword = discovery.advice.some(({ code }) => code === 'app_password')
  const hosts = passwordHosts(selection.ticked)
  const isRequired = selection.ticked.some(needsPassword)
  if (hosts.length === 0) return null
  return (
    <div class="fields">
      <TextInput
        label="User name"
        hint="Preferably an account used only for monitoring"
        value={userOf(selection)}
        onInput={(user) => onType({ user })}
      />
      <TextInput
        label={isAppPassword ? 'App password' : 'Password'}
        type="password"
        hint={
          isRequired
            ? 'To find the test message in the mailbox'
            : 'Without it, the checks stop before the login'
        }
        value={selection.password}
        onInput={(password) => onType({ password })}
      />
      <section class="field-wide" aria-label="Servers that get the password">
        The password goes only to these servers, so enter it only if you trust them:{' '}
        <span class="password-hosts">{hosts.join('; ')}</span>
      </section>
    </div>
  )
}

export function OAuthLogin({ selection: { ticked, oauth }, onType }: Props) {
  if (oauth === undefined || !ticked.some(needsOAuth)) return null
  const type = (change: Partial<typeof oauth>) => onType({ oauth: { ...oauth, ...change } })
  return (
    <fieldset class="fields group">
      <legend>Microsoft 365 application</legend>
      <p class="field-wide quiet">
        Register one in the Microsoft Entra admin center with the permission IMAP.AccessAsApp, and give it
        access to this mailbox.
      </p>
      <TextInput
        label="Directory (tenant) ID"
        hint="Or one of its domains"
        value={oauth.tenant}
        onInput={(tenant) => type({ tenant })}
      />
      <TextInput label="Client ID" value={oauth.client_id} onInput={(client_id) => type({ client_id })} />
      <TextInput
        label="Client secret"
        type="password"
        hint="Its value, not its ID"
        value={oauth.client_secret}
        onInput={(client_secret) => type({ client_secret })}
      />
    </fieldset>
  )
}

export function Certificates({ selection: { ticked, trusted = [], ca = '' }, onType }: Props) {
  const id = useId()
  const servers = ticked.flatMap(({ untrusted }) => untrusted)
  if (servers.length === 0) return null
  return (
    <>
      <UntrustedCertificates
        servers={servers}
        trusted={trusted}
        onChange={(trusted) => onType({ trusted })}
      />
      <div class="field">
        <label for={id}>Private CA (optional)</label>
        <textarea
          id={id}
          rows={3}
          autoCapitalize="off"
          spellcheck={false}
          aria-describedby={`${id}-note`}
          value={ca}
          onInput={(event) => onType({ ca: event.currentTarget.value })}
        />
        <p id={`${id}-note`} class="field-hint">
          If your own CA issued the certificate, paste the CA’s instead (PEM). That also covers renewals
        </p>
      </div>
    </>
  )
}
