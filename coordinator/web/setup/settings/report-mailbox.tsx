/** The mailbox for DMARC and TLS reports: its line in the settings, and its page. */
import type { ReportMailboxStatus } from '../../../features/aggregate-reports/contract/mailbox.ts'
import { mailboxRequest } from '../../aggregate-reports/reading.tsx'
import { Form } from '../../forms/form.tsx'
import { reportDomainHref, reportMailboxPath, settingsHref } from '../../links.ts'
import { Confirm } from '../../parts/dialog.tsx'
import { Page } from '../../parts/page.tsx'
import { useSession } from '../../state/session.tsx'
import { ImapMailboxFields, initialMailbox } from './imap-mailbox-fields.tsx'
import type { Row } from './row.tsx'
import { Cancel } from './section-page.tsx'

export const title = 'DMARC mailbox'
const about =
  'Mailscout reads DMARC and TLS reports from this mailbox, and never deletes or marks a message. Each ' +
  "domain's page then shows the records to publish."
const addressHint = 'Use a domain whose DNS you control, not gmail.com or outlook.com'
const tagHint = '. Mail for name+anything@ must arrive there too, because each customer gets such an address'

export const reportMailboxRow = ({ mailbox, reading }: ReportMailboxStatus): Row => ({
  path: reportMailboxPath,
  title,
  value: mailbox?.address ?? '',
  problem: reading?.problem ? `It cannot be read: ${reading.problem}` : undefined,
})

export function ReportMailboxPage({ status: { mailbox } }: { status: ReportMailboxStatus }) {
  const { api, hasOneCustomer } = useSession()
  const remove = async () => {
    await api.send('DELETE', mailboxRequest)
    location.assign(settingsHref())
  }
  const tools = mailbox && (
    <Confirm button="Remove" title="Stop reading the mailbox?" act={remove}>
      <p>The stored reports stay, but no new ones arrive.</p>
    </Confirm>
  )
  return (
    <Page title={title} about={about} tools={tools}>
      <div class="panel stack">
        <Form
          request={`PUT ${mailboxRequest}`}
          initial={initialMailbox(mailbox)}
          send={(values) => api.sendSlow('PUT', mailboxRequest, values)}
          submit="Test and save"
          onDone={() => location.assign(reportDomainHref(''))}
          beside={<Cancel />}
        >
          <ImapMailboxFields addressHint={addressHint + (hasOneCustomer ? '' : tagHint)} />
        </Form>
      </div>
    </Page>
  )
}
