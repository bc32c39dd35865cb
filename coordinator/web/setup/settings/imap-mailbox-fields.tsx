/** The fields of one of the operator's IMAP mailboxes. */
import { Field, Group } from '../../forms/fields.tsx'
import { TextArea } from '../../forms/text-area.tsx'
import { LoginMethod } from '../monitors/login-fields.tsx'

/** Leaves the user name empty if it equals the address, so that it changes with the address. */
export const initialMailbox = (mailbox: { address: string; user?: string } | null) =>
  mailbox ? { ...mailbox, user: mailbox.user === mailbox.address ? null : mailbox.user } : {}

export function ImapMailboxFields({ addressHint }: { addressHint: string }) {
  return (
    <>
      <Field name="address" label="E-mail address" hint={addressHint} />
      <Field name="imap.host" label="IMAP server" hint="" />
      <LoginMethod prefix="" password={{ hint: 'Many providers require an app password' }} />
      <details class="disclose field-wide">
        <summary>Port, encryption, user name, folder and CA</summary>
        <Group title="Optional">
          <Field name="imap.port" label="IMAP port" hint="Default: 993" />
          <Field name="imap.tls" label="IMAP encryption" none="Default (by port)" hint="" />
          <Field name="user" label="User name" hint="Default: the address" />
          <Field name="folder" hint="Default: INBOX" />
          <TextArea name="ca" hint="The certificate of a private CA, or a self-signed one (PEM)" />
        </Group>
      </details>
    </>
  )
}
