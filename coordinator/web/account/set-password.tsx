import type { ComponentChildren } from 'preact'
import { useSession } from '../state/session.tsx'
import { CredentialForm, EmailField, type Entered, NewPasswordField } from './credential-form.tsx'

/** For `me.may_set_password`. The session continues as the account, so the page keeps its state. */
export function SetPassword({ onDone, beside }: { onDone: () => void; beside?: ComponentChildren }) {
  const { api, onRead } = useSession()
  const send = async ({ email = '', password = '' }: Entered) => {
    await api.post('/account', { email, password })
    onRead(await api.entrance())
    onDone()
  }
  return (
    <CredentialForm submit="Set password" send={send} beside={beside}>
      <EmailField />
      <NewPasswordField />
    </CredentialForm>
  )
}
