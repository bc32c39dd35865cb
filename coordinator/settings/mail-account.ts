/** An outside account through which the built-in probe sends test messages and receives replies. */
import type { AccountSecret } from '../channels/email/account.ts'

export type MailServer = { host: string; port: number; tls: 'implicit' | 'starttls' }

export type MailAccount = AccountSecret & {
  address: string
  user: string
  smtp: MailServer
  imap: MailServer
  /** A private CA that is trusted for both servers, as PEM. */
  ca?: string
}
