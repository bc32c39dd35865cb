/** The outside mail account through which a probe submits its test messages. */
import type { AccountLogin } from '../../common/account-url.ts'
import type { TokenSource } from '../../common/oauth.ts'
import type { SmtpUrl } from '../../common/smtp-url.ts'

export type RelayAccount = Omit<SmtpUrl, 'login'> & { login?: AccountLogin<TokenSource> }

export type RelayConfig = RelayAccount & {
  /** The hourly limit of relayed test messages per customer. */
  perHour: number
}
