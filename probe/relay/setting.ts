/** The outside mail account through which a probe submits its test messages. */

import type { AccountLogin } from '../../common/account-url.ts'
import type { TokenSource } from '../../common/oauth.ts'
import type { SmtpUrl } from '../../common/smtp-url.ts'
import type { Guard } from '../inbox/allowed-address.ts'

/** `readPassword`: it comes from the coordinator. Rejects with a human-readable reason. */
export type ProbeLogin =
  | (AccountLogin<TokenSource> & { readPassword?: never })
  | { user: string; readPassword: () => Promise<string>; password?: never; oauth?: never }

/** Without a `guard`, whoever runs the host has chosen the server. */
export type RelayAccount = Omit<SmtpUrl, 'login'> & {
  login?: ProbeLogin
  guard?: Guard
  dnsServers?: readonly string[]
}

export type RelayConfig = RelayAccount & {
  /** The hourly limit of relayed test messages per customer. */
  perHour: number
}
