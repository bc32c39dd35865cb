/** The mailbox for forwarded test messages: its line in the settings, its page and its form. */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { ForwardMailboxStatus } from '../../../contract/settings/forward-mailbox.ts'
import type { PlusAddressTest } from '../../../contract/settings/plus-address.ts'
import { hasFailed } from '../../../core/monitors/forwards/plus-address.ts'
import { errorSentence } from '../../api/problem.ts'
import { apiUrl } from '../../api/routes.ts'
import { Switch } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { forwardMailboxPath, settingsHref } from '../../links.ts'
import { ConfirmDeletion } from '../../parts/confirm-deletion.tsx'
import { Page } from '../../parts/page.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { ImapMailboxFields, initialMailbox } from './imap-mailbox-fields.tsx'
import type { Row } from './row.tsx'
import { Cancel } from './section-page.tsx'

export const forwardMailboxRequest = '/settings/forward-mailbox'

export const title = 'Forward mailbox'
const about =
  'Monitored domains forward their test messages to this mailbox. The probes get its login and delete the ' +
  'tests, so use an account that holds nothing else.'

export const forwardMailboxRow = ({ mailbox, address, monitors, problem }: ForwardMailboxStatus): Row => ({
  path: forwardMailboxPath,
  title,
  value: mailbox === null && address !== null ? 'The account for test messages' : (address ?? ''),
  problem: problem ?? (address === null && monitors > 0 ? 'A monitor needs it' : undefined),
})

export function ForwardMailboxPage({ status }: { status: ForwardMailboxStatus }) {
  const { api } = useSession()
  const { mailbox, address, monitors, problem } = status
  const leave = () => location.assign(settingsHref())
  const remove = async () => {
    await api.send('DELETE', apiUrl(forwardMailboxRequest, { restart_monitors: true }))
    leave()
  }
  const tools = mailbox && (
    <ConfirmDeletion
      button="Remove"
      title="Remove the forward mailbox?"
      preview="/settings/forward-mailbox/deletion"
      act={remove}
    >
      <p>Mailscout deletes its login. Nothing changes in the mailbox itself.</p>
    </ConfirmDeletion>
  )
  return (
    <Page title={title} about={about} tools={tools}>
      <div class="panel stack">
        {problem !== null && <p class="notice tone-bad">{problem}</p>}
        {mailbox === null && address !== null && (
          <p>
            Forwards go to the account for test messages, {address}. You need another only if that takes no
            mail for its plus addresses, or if other probes must not get its login.
          </p>
        )}
        {address !== null && <TryPlusAddress last={status.plus_address} />}
        <ForwardMailboxForm mailbox={mailbox} onDone={leave} beside={<Cancel />}>
          {address !== null && monitors > 0 && (
            <Switch
              name="restart_monitors"
              label="Allow a new address"
              hint={`Monitors that use it (${monitors}) then alert nobody until their forwards are changed`}
            />
          )}
        </ForwardMailboxForm>
      </div>
    </Page>
  )
}

/** For an operator who sets up a forward. The form that saved the account may be long gone. */
export function FailedPlusAddress() {
  const { api } = useSession()
  const [loading] = useLoad(() => api.get(forwardMailboxRequest), '')
  const last = loading.state === 'ready' ? loading.value.plus_address : undefined
  return last && hasFailed(last) ? <TryPlusAddress last={last} /> : null
}

function TryPlusAddress({ last }: { last: PlusAddressTest | undefined }) {
  const { api, mayAct } = useSession()
  const [test, setTest] = useState<PlusAddressTest | 'running'>()
  const run = async () => {
    if (test === 'running') return
    setTest('running')
    await api
      .sendSlow('POST', `${forwardMailboxRequest}/test`, undefined)
      .then(setTest, (error) => setTest({ outcome: 'not_sent', detail: errorSentence(error) }))
  }
  if (!mayAct) return null
  return (
    <>
      {test === undefined && last && hasFailed(last) && (
        <p class="notice tone-warn">Forwards need a plus address, and its last test failed. {last.detail}</p>
      )}
      <div class="actions">
        <button type="button" class="button" aria-disabled={test === 'running'} onClick={run}>
          Try a plus address
        </button>
      </div>
      {test !== undefined && (
        <p role="status">{test === 'running' ? 'Waiting for the message…' : test.detail}</p>
      )}
    </>
  )
}

type FormProps = Pick<ForwardMailboxStatus, 'mailbox'> & {
  onDone: () => void
  beside?: ComponentChildren
  children?: ComponentChildren
}

export function ForwardMailboxForm({ mailbox, onDone, beside, children }: FormProps) {
  const { api } = useSession()
  return (
    <Form
      request={`PUT ${forwardMailboxRequest}`}
      initial={initialMailbox(mailbox)}
      draft={{ require_plus_address: true }}
      send={(values) => api.sendSlow('PUT', forwardMailboxRequest, values)}
      submit="Test and save"
      onDone={onDone}
      beside={beside}
    >
      <ImapMailboxFields addressHint="Mail for name+anything@ must arrive there too" />
      <Switch
        name="require_plus_address"
        label="Require a working plus address"
        hint="Mailscout tries it with one message, if it can send mail. The probes check it later too"
      />
      {children}
    </Form>
  )
}
