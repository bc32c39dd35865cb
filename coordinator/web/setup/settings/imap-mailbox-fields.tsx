/** The fields of one of the operator's IMAP mailboxes. */

import { Field } from '../../forms/fields.tsx'
import { Folded } from '../../forms/layout.tsx'
import { TextArea } from '../../forms/text-area.tsx'
import { LoginMethod } from '../monitors/login-fields.tsx'
import { VerifySwitch } from './verify-switch.tsx'

/** Leaves the user name empty if it equals the address, so that it changes with the address. */
export const initialMailbox = (mailbox: { address: string; user?: string } | null) =>
  mailbox ? { ...mailbox, user: mailbox.user === mailbox.address ? null : mailbox.user } : {}

export function ImapMailboxFields({ addressHint }: { addressHint: string }) {
  return (
    <>
      <Field name="address" label="E-mail address" hint={addressHint} />
      <Field name="imap.host" label="IMAP server" />
      <LoginMethod prefix="" password={{ hint: 'Many providers require an app password' }} />
      <Folded title="Port, encryption, user name, folder and CA">
        <Field name="imap.port" label="IMAP port" placeholder="993" />
        <Field name="imap.tls" label="IMAP encryption" none="The usual one for the port" />
        <VerifySwitch server="imap" />
        <Field name="user" label="User name" placeholder="The e-mail address" />
        <Field name="folder" placeholder="INBOX" />
        <TextArea
          name="ca"
          hint="Paste its certificate, or the server’s self-signed one, from -----BEGIN CERTIFICATE-----"
        />
      </Folded>
    </>
  )
}
