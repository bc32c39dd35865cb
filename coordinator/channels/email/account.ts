import type { TlsChoices } from '../../../common/dialogue/tls-options.ts'
import type { MailServer } from '../../../common/dialogue/tls-policy.ts'
import type { AccessTokens } from '../../../common/oauth.ts'
import type { StoredOAuth } from '../http/oauth-client.ts'

/** An account with a user has exactly one of the two. */
export type AccountSecret = { password?: string; oauth?: StoredOAuth }

/** The operator's SMTP account, through which all e-mail notifications go. */
export type SmtpAccount = AccountSecret &
  MailServer &
  TlsChoices & {
    user?: string
    from: string
  } & Partial<AccountAccess>

/** What the live settings add to an account. Only one with `oauth` has tokens. */
export type AccountAccess = { tokens: AccessTokens | undefined; dnsServers: readonly string[] }
