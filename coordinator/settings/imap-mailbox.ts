/** A mailbox of the operator's: for DMARC and TLS reports, or for forwarded test messages. */
import type { MailServer } from '../../common/dialogue/tls-policy.ts'
import type { AccountSecret } from '../channels/email/account.ts'

export type ImapMailbox = AccountSecret & {
  address: string
  user: string
  imap: MailServer
  folder: string
  /** A private CA, as PEM. */
  ca?: string
}

/** Reading continues where it was for as long as this stays the same. */
export const accountOf = ({ user, imap, folder }: ImapMailbox): string =>
  JSON.stringify([imap.host, user, folder])
