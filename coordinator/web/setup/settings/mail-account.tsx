/** The built-in probe's mail account: its line in the settings, and its page. */
import { useState } from 'preact/hooks'
import type { Settings } from '../../api/resources.ts'
import { settingsHref } from '../../links.ts'
import { ConfirmDeletion } from '../../parts/confirm-deletion.tsx'
import { Page } from '../../parts/page.tsx'
import { useSession } from '../../state/session.tsx'
import { Locked } from './locked.tsx'
import { MailAccountForm, mailAccountRequest } from './mail-account-form.tsx'
import type { Row } from './row.tsx'
import { Cancel } from './section-page.tsx'

export const mailAccountPath = 'mail-account'
export const title = 'Account for test messages'
const about =
  'The built-in probe sends its test messages through this account and reads the replies from its inbox, ' +
  'so this host needs no port 25. Use a separate account at another provider than the one you monitor.'

const stateText = {
  starting: null,
  running: null,
  failed: 'The built-in probe cannot start',
  retired: 'The built-in probe was retired and no longer runs.',
  elsewhere: 'Another Mailscout process runs the built-in probe.',
}

function problemOf({ built_in_probe: probe }: Settings): string | undefined {
  const text = probe && stateText[probe.state]
  if (!text) return undefined
  return probe.problem ? `${text}: ${probe.problem}` : text
}

export const mailAccountRow = (settings: Settings): Row => ({
  path: mailAccountPath,
  title,
  value: settings.locked.mail_account ? '' : (settings.mail_account?.address ?? ''),
  problem: problemOf(settings),
  isLocked: Boolean(settings.locked.mail_account),
})

export function MailAccountPage({ settings }: { settings: Settings }) {
  const { api, mayAct } = useSession()
  const [isSaved, setSaved] = useState(false)
  const account = settings.mail_account
  const remove = async () => {
    await api.send('DELETE', mailAccountRequest)
    location.assign(settingsHref())
  }
  const problem = problemOf(settings)
  const variable = settings.locked.mail_account
  return (
    <Page
      title={title}
      about={about}
      tools={
        account &&
        mayAct &&
        !variable && (
          <ConfirmDeletion
            button="Remove"
            title="Remove the account?"
            preview="/settings/mail-account/deletion"
            act={remove}
          >
            <p>The built-in probe then runs service checks only.</p>
            {settings.smtp_uses_mail_account && <p>Alert e-mails use this account too, and will stop.</p>}
          </ConfirmDeletion>
        )
      }
    >
      <div class="panel stack">
        {problem && <p class="tone-warn strong">{problem}</p>}
        {variable ? (
          <Locked variable={variable} />
        ) : (
          <MailAccountForm account={account} beside={<Cancel />} onSaved={() => setSaved(true)} />
        )}
        {isSaved && (
          <p class="actions">
            <a class="button button-primary" href="#/monitors/new">
              Add monitor
            </a>
            <a class="button" href={settingsHref()}>
              Back to settings
            </a>
          </p>
        )}
      </div>
    </Page>
  )
}
