/** The operator's SMTP account, through which all e-mail notifications go. */
export type SmtpAccount = {
  host: string
  port: number
  tls: 'starttls' | 'implicit' | 'none'
  user?: string
  password?: string
  from: string
}
