/** The IMAP mailbox to which receivers send DMARC and TLS reports. */
import type { AccountSecret } from '../channels/email/account.ts'
import type { MailServer } from './mail-account.ts'

export type ReportMailbox = AccountSecret & {
  address: string
  user: string
  imap: MailServer
  folder: string
  /** A private CA, as PEM. */
  ca?: string
}

/** Reading continues where it was for as long as this stays the same. */
export const accountOf = ({ user, imap, folder }: ReportMailbox): string =>
  JSON.stringify([imap.host, user, folder])
