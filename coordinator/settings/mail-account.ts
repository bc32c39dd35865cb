/** An outside account through which the built-in probe sends test messages and receives replies. */
export type MailServer = { host: string; port: number; tls: 'implicit' | 'starttls' }

export type MailAccount = {
  address: string
  user: string
  password: string
  smtp: MailServer
  imap: MailServer
}
