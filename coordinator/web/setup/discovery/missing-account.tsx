/** Asks in place for the account for test messages, or says who can provide one. */
import { useState } from 'preact/hooks'
import type { Settings } from '../../api/resources.ts'
import { Failure } from '../../parts/panel.tsx'
import { useAction } from '../../state/hooks.ts'
import { Locked } from '../settings/locked.tsx'
import { MailAccountForm } from '../settings/mail-account-form.tsx'

/** The settings configure only the built-in probe. Other probes get their account at startup. */
export const mayAddAccount = (settings: Settings | null): boolean =>
  settings?.built_in_probe != null &&
  !['retired', 'elsewhere'].includes(settings.built_in_probe.state) &&
  settings.locked.mail_account === null

type Props = {
  settings: Settings | null
  isMissing: boolean
  isWanted: boolean
  /** Resolves once a probe uses the account. */
  onSaved: () => Promise<void>
  onSkip: () => void
}

export function MissingAccount({ settings, isMissing, isWanted, onSaved, onSkip }: Props) {
  const [starting, awaitProbe] = useAction(onSaved)
  const [isSaved, setSaved] = useState(false)
  if (!isMissing)
    return isSaved ? (
      <p class="strong tone-good" role="status">
        The account for test messages works and is saved.
      </p>
    ) : null
  if (settings === null || !mayAddAccount(settings)) return <WhoCanHelp settings={settings} />
  const skip = (
    <button type="button" class="button" onClick={onSkip}>
      Skip the delivery test
    </button>
  )
  return (
    // Hidden rather than removed, so that ticking the test again brings back what was typed.
    <section class="asked stack" aria-label="Account for test messages" hidden={!isWanted}>
      <div>
        <h4>Account for test messages</h4>
        <p class="quiet">
          Mailscout sends its test messages from a mail account, and reads the replies there. Use one at
          another provider than the one that you monitor. You enter it only once.
        </p>
      </div>
      <MailAccountForm
        account={settings.mail_account}
        beside={skip}
        onSaved={() => {
          setSaved(true)
          awaitProbe()
        }}
      />
      {starting.state === 'busy' && <p class="waiting">Starting the probe with this account…</p>}
      {starting.state === 'failed' && <Failure sentence={starting.sentence} onRetry={awaitProbe} />}
    </section>
  )
}

function WhoCanHelp({ settings }: { settings: Settings | null }) {
  const variable = settings?.locked.mail_account
  return (
    <div class="notice tone-warn">
      <div>
        No probe can send test messages yet, so delivery cannot be tested.{' '}
        {settings === null ? (
          'Ask the operator to set that up.'
        ) : (
          <a href="#/probes/new">Add a probe with a relay</a>
        )}
        {variable && <Locked variable={variable} />}
      </div>
    </div>
  )
}
