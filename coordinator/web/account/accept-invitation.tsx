import { inUnicode } from '../../core/text/international-domains.ts'
import type { Api, Credentials } from '../api/client.ts'
import { overviewHref } from '../links.ts'
import { Failure, Waiting } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { CredentialForm, EmailField, NewPasswordField } from './credential-form.tsx'
import { EntranceCard } from './entrance-card.tsx'

type Props = { api: Api; token: string; signIn: (credentials: Credentials) => Promise<void> }

export function AcceptInvitation({ api, token, signIn }: Props) {
  const [invitee] = useLoad(() => api.invitee(token), token)
  return (
    <EntranceCard title="Choose your password">
      {invitee.state === 'loading' && <Waiting what="the invitation" />}
      {invitee.state === 'failed' && (
        <>
          <Failure sentence={invitee.sentence} />
          <a href={overviewHref}>Sign in instead</a>
        </>
      )}
      {invitee.state === 'ready' && (
        <CredentialForm
          submit="Set password and sign in"
          send={({ password = '' }) => signIn({ invitation: token, password })}
        >
          <EmailField fixed={inUnicode(invitee.value.email)} />
          <NewPasswordField />
          {invitee.value.has_second_factor && (
            <p>This also removes your second factor. Set it up again under Your account.</p>
          )}
        </CredentialForm>
      )}
    </EntranceCard>
  )
}
