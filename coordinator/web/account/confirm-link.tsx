import { overviewHref } from '../links.ts'
import { CredentialForm } from './credential-form.tsx'
import { EntranceCard } from './entrance-card.tsx'

/** A link is used only by pressing the button, because the scanners of mail and chat services run scripts. */
export function ConfirmLink({ signIn }: { signIn: () => Promise<void> }) {
  return (
    <EntranceCard title="Sign in with this link">
      <CredentialForm submit="Sign in" send={signIn}>
        <p>The link works once, and signs this browser in for 30 days.</p>
      </CredentialForm>
      <a href={overviewHref}>Sign in another way</a>
    </EntranceCard>
  )
}
