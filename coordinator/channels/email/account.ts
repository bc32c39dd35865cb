import type { TlsChoices } from '../../../common/dialogue/tls-options.ts'
import type { AccessTokens } from '../../../common/oauth.ts'
import type { StoredOAuth } from '../http/oauth-client.ts'

/** An account with a user has exactly one of the two. */
export type AccountSecret = { password?: string; oauth?: StoredOAuth }

/** The operator's SMTP account, through which all e-mail notifications go. */
export type SmtpAccount = AccountSecret &
  TlsChoices & {
    host: string
    port: number
    tls: 'starttls' | 'implicit' | 'none'
    user?: string
    from: string
    /** The live settings add these to an account with `oauth`. */
    tokens?: AccessTokens | undefined
  }
