/** Asks for the mail accounts that test messages need, or says who can provide them. */
import type { Settings } from '../../api/resources.ts'
import { Failure } from '../../parts/panel.tsx'
import { useAction } from '../../state/hooks.ts'
import { AccountByAddress } from '../settings/account-by-address.tsx'
import { ForwardMailboxForm } from '../settings/forward-mailbox.tsx'
import { Locked } from '../settings/locked.tsx'
import { Question } from '../steps.tsx'
import type { AskProps } from './answer.tsx'

/** The settings configure only the built-in probe. Other probes get their account at startup. */
export const mayAddAccount = (settings: Settings | null): boolean =>
  settings?.built_in_probe != null &&
  !['retired', 'elsewhere'].includes(settings.built_in_probe.state) &&
  settings.locked.mail_account === null

export function AskAccount({ found, back, onSkip }: AskProps & { onSkip: () => void }) {
  const [starting, awaitProbe] = useAction(() => found.renewal.awaitMet('mail_account'))
  const skip = (
    <button type="button" class="button" onClick={onSkip}>
      Skip the delivery test
    </button>
  )
  return (
    <Question
      title="Which account should send the tests?"
      about="Use a spare one at another provider, so that it works while your own mail is down."
    >
      <AccountByAddress
        beside={
          <>
            {back}
            {skip}
          </>
        }
        onSaved={awaitProbe}
      />
      {starting.state === 'busy' && <p class="waiting">Starting the probe with this account…</p>}
      {starting.state === 'failed' && <Failure sentence={starting.sentence} onRetry={awaitProbe} />}
    </Question>
  )
}

export function AskForwardMailbox({ found, back }: AskProps) {
  const [reading, readAgain] = useAction(() => found.renewal.awaitMet('forward_mailbox'))
  return (
    <Question
      title="Which mailbox should get the forwarded tests?"
      about={
        'It must be outside the monitored system, and hold nothing else. A Gmail account that sends the ' +
        'tests cannot be used, because Gmail hides copies of its own mail.'
      }
    >
      <ForwardMailboxForm mailbox={null} onDone={readAgain} beside={back} />
      {reading.state === 'failed' && <Failure sentence={reading.sentence} onRetry={readAgain} />}
    </Question>
  )
}

export function WhoCanHelp({ settings }: { settings: Settings | null }) {
  const variable = settings?.locked.mail_account
  return (
    <div>
      {settings === null ? (
        'Ask the operator to set up test messages.'
      ) : (
        <a href="#/probes/new">Add a probe with a relay</a>
      )}
      {variable && <Locked variable={variable} />}
    </div>
  )
}
