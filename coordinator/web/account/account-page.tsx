import { useState } from 'preact/hooks'
import { roleOf } from '../../core/access/roles.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import { Page } from '../parts/page.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import {
  Button,
  CredentialForm,
  EmailField,
  type Entered,
  NewPasswordField,
  PasswordField,
} from './credential-form.tsx'
import { Enrol } from './enrol.tsx'
import { SessionsPanel } from './sessions.tsx'
import { SetPassword } from './set-password.tsx'
import type { Account } from './types.ts'

export function AccountPage() {
  const { api, me, hasOneCustomer } = useSession()
  const [loading, reload] = useLoad(() => api.get('/account'), me.key_id)
  return (
    <Page title="Your account" about={[...new Set([me.name, roleOf(me, hasOneCustomer)])].join(' · ')}>
      <Loaded of={[loading, reload]} what="your account">
        {(account) => (
          <>
            <Panel title="Password">
              {account.email === null ? (
                <NoPassword reload={reload} />
              ) : (
                <Password email={inUnicode(account.email)} reload={reload} />
              )}
            </Panel>
            {account.email !== null && (
              <Panel title="Second factor">
                <SecondFactor account={account} reload={reload} />
              </Panel>
            )}
            <SessionsPanel
              sessions={account.sessions}
              end={(which) => api.post('/account/sign-out', which).then(reload)}
            />
          </>
        )}
      </Loaded>
    </Page>
  )
}

function NoPassword({ reload }: { reload: () => void }) {
  const { me, mayAct } = useSession()
  if (!me.may_set_password)
    return (
      <p>
        You signed in with an API key or single sign-on. To get a password,{' '}
        {mayAct ? <a href="#/people/new">invite yourself</a> : 'ask an administrator for an invitation'}.
      </p>
    )
  return (
    <div class="stack">
      <p>
        You signed in with a link. Set a password to sign in from any device. If the address has an account
        already, this replaces its password and removes its second factor.
      </p>
      <SetPassword onDone={reload} />
    </div>
  )
}

function Password({ email, reload }: { email: string; reload: () => void }) {
  const { api } = useSession()
  const [step, setStep] = useState<'closed' | 'open' | 'changed'>('closed')
  const send = async ({ password = '', new_password = '' }: Entered) => {
    await api.send('PATCH', '/account', { password, new_password })
    setStep('changed')
    reload()
  }
  if (step === 'open')
    return (
      <CredentialForm
        submit="Change password"
        send={send}
        beside={<Button onClick={() => setStep('closed')}>Cancel</Button>}
      >
        <EmailField fixed={email} />
        <PasswordField label="Current password" takesFocus />
        <NewPasswordField name="new_password" label="New password" />
      </CredentialForm>
    )
  return (
    <div class="stack">
      <p role="status">
        {step === 'changed'
          ? 'Password changed. Your other sessions have ended.'
          : `You sign in as ${email}.`}
      </p>
      <div class="actions">
        <Button onClick={() => setStep('open')}>Change password</Button>
      </div>
    </div>
  )
}

function SecondFactor({ account, reload }: { account: Account; reload: () => void }) {
  const { api } = useSession()
  const { has_second_factor: isOn, require_second_factor, recovery_codes_left } = account
  const [step, setStep] = useState<'closed' | 'enrol' | 'remove'>('closed')
  const close = () => {
    setStep('closed')
    reload()
  }
  const cancel = <Button onClick={close}>Cancel</Button>
  if (step === 'enrol') return <Enrol api={api} onDone={close} cancel={cancel} />
  if (step === 'remove')
    return (
      <CredentialForm
        submit="Switch off"
        beside={cancel}
        send={({ password = '' }) => api.post('/account/second-factor/remove', { password }).then(close)}
      >
        <PasswordField label="Your password" takesFocus />
      </CredentialForm>
    )
  return (
    <div class="stack">
      <p role="status">
        {isOn
          ? `On. Recovery codes left: ${recovery_codes_left}. Replace it for a new phone or new codes.`
          : 'Off. With a code from an authenticator app, a stolen password is not enough to sign in.'}
      </p>
      <div class="actions">
        <Button onClick={() => setStep('enrol')}>{isOn ? 'Replace' : 'Set up'}</Button>
        {isOn && !require_second_factor && <Button onClick={() => setStep('remove')}>Switch off</Button>}
      </div>
    </div>
  )
}
