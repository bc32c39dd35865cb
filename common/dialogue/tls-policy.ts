/**
 * Decides how a password or token may travel: over TLS, to a verified server, unless the user has chosen less
 * for that connection. Pure.
 */

/** `tls` is a mode of a monitor, an account or an SMTP session. Without one, the connection has TLS. */
export type TlsChoice = { tls?: string | undefined; verify_tls?: boolean | undefined }

/** A server of a mail account. `starttls` must succeed, and `none` is never a default. */
export type MailServer = {
  host: string
  port: number
  tls: 'implicit' | 'starttls' | 'none'
  /** False: any certificate is accepted. */
  verify_tls?: boolean
}

const mayBePlain = ({ tls }: TlsChoice): boolean =>
  tls === 'none' || tls === 'never' || tls === 'opportunistic'

export const isVerified = (server: TlsChoice): boolean => !mayBePlain(server) && server.verify_tls !== false

/**
 * A monitor may have a mode without TLS for other reasons, and by default on port 25. So its login needs
 * `verify_tls: false` as well.
 */
export const exposesLogin = (server: TlsChoice): boolean => mayBePlain(server) && server.verify_tls !== false

const protectionOf = (server: TlsChoice): number => Number(!mayBePlain(server)) + Number(isVerified(server))

/** Then a stored secret must be entered again, or whoever may edit the settings could read it on the way. */
export const protectsLess = (server: TlsChoice, before: TlsChoice | undefined): boolean =>
  before !== undefined && protectionOf(server) < protectionOf(before)

const smtpModes = { implicit: 'implicit', starttls: 'required', none: 'never' } as const

/** The options of an SMTP session with an account's server. */
export const smtpTlsOf = (server: Pick<MailServer, 'tls' | 'verify_tls'>) => ({
  tls: smtpModes[server.tls],
  verify: isVerified(server),
})

/** What to do about an account's server that gets no password, by reason code. An SMS may quote it. */
const tlsRemedies: Partial<Record<string, string>> = {
  tls_not_offered: 'Switch TLS on there, or choose No TLS (tls=none).',
  unknown_authority: "Enter it as this account's private CA, or switch verification off (verify_tls=false).",
}

export const withTlsRemedy = (text: string, reasonCode: string | undefined): string =>
  [text, tlsRemedies[reasonCode ?? '']].filter(Boolean).join(' ')

/** OAuth and OpenID Connect demand TLS (RFC 6749 §3.2), so `http://` is a choice only on this machine. */
export const isOAuthUrl = ({ protocol, hostname }: URL): boolean =>
  protocol === 'https:' || (protocol === 'http:' && isOwnMachine(hostname))

export const isOwnMachine = (host: string): boolean =>
  /^((.+\.)?localhost|\[::1\]|::1|127(\.\d+){3})$/.test(host)
