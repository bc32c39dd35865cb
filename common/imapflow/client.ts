/** The IMAP client for the operator's own mailboxes: connection limits and error messages. */

import type { LookupFunction } from 'node:net'
import { ImapFlow, type ImapFlowOptions } from 'imapflow'
import { isUnknownAuthority } from '../dialogue/certificate.ts'
import { withLoginAdvice } from '../dialogue/login-advice.ts'
import { type TlsChoices, tlsOptionsOf } from '../dialogue/tls-options.ts'
import { isVerified, type MailServer, withTlsRemedy } from '../dialogue/tls-policy.ts'
import { explainTls } from '../dialogue/tls-problem.ts'
import { errorMessage } from '../errors.ts'
import { printable } from '../printable.ts'
import type { Runtime } from '../runtime.ts'
import { createAccountResolver, resolveHost } from '../smtp/mx.ts'
import { addCramMd5 } from './cram.ts'

export type ImapAccount = MailServer &
  TlsChoices & {
    /** Where to connect, if the host has been looked up already. */
    address?: string
    /** Otherwise the name servers to ask. Default: the system's. */
    dnsServers?: readonly string[]
    user: string
    password?: string
  }

type Use = { accessToken?: string | undefined; messageBytesMax: number }

export function createImapClient(account: ImapAccount, use: Use): ImapFlow {
  const client = new ImapFlow(clientOptions(account, use))
  const { user, password } = account
  if (use.accessToken === undefined && password !== undefined) addCramMd5(client, { user, password })
  return client
}

/** Sets all of the library's size limits, because its defaults let a server send a gigabyte. */
export function clientOptions(account: ImapAccount, { accessToken, messageBytesMax }: Use): ImapFlowOptions {
  const { host, address, dnsServers = [], port, tls, user, password } = account
  return {
    host: address ?? host,
    ...(address !== undefined && address !== host && { servername: host }),
    port,
    secure: tls === 'implicit',
    // Unset, the library would log in without TLS if the server offered none.
    doSTARTTLS: tls === 'starttls',
    auth: accessToken === undefined ? { user, pass: password } : { user, accessToken },
    tls: {
      rejectUnauthorized: isVerified(account),
      ...tlsOptionsOf(account),
      ...(dnsServers.length > 0 && { autoSelectFamily: true, lookup: lookupAt(dnsServers) }),
    },
    clientInfo: { name: 'Mailscout' },
    logger: false,
    disableAutoIdle: true,
    disableCompression: true,
    connectionTimeout: 30_000,
    // A probe polls every 30 s, so a connection that is silent for more than two intervals is dead.
    socketTimeout: 75_000,
    maxLiteralSize: 2 * messageBytesMax,
    maxLineLength: 4 * messageBytesMax,
    maxResponseSize: 8 * messageBytesMax,
    maxResponseTokens: 100_000,
  }
}

const lookupAt =
  (dnsServers: readonly string[]): LookupFunction =>
  (host, _options, done) =>
    resolveHost(host, createAccountResolver(dnsServers)).then(
      ({ addresses }) => done(null, addresses),
      (error: Error) => done(error, []),
    )

/** Closes the connection if `work` takes longer than `ms`. */
export const within = <T>(
  runtime: Pick<Runtime, 'setTimer'>,
  ms: number,
  client: ImapFlow,
  work: Promise<T>,
): Promise<T> =>
  new Promise<T>((resolve, reject) => {
    const cancel = runtime.setTimer(ms, () => {
      client.close()
      reject(new Error(`the server did not answer within ${ms / 1000} s`))
    })
    work.then(resolve, reject).finally(cancel)
  })

const tlsProblems = {
  tls_not_offered: 'the server offers no STARTTLS.',
  unknown_authority: 'its certificate is self-signed or from an unknown authority.',
}

/** Why the server got no login, if the account's TLS options could change that. */
export function tlsReasonOf(error: unknown): keyof typeof tlsProblems | undefined {
  const { code, tlsFailed } = (error ?? {}) as { code?: string; tlsFailed?: boolean }
  if (isUnknownAuthority(code)) return 'unknown_authority'
  // A failed handshake has a code.
  return tlsFailed && code === undefined ? 'tls_not_offered' : undefined
}

/** imapflow's message is just "Command failed". The server's response is in a separate field. */
export function imapMessage(error: unknown): string {
  // Node's own message about a certificate recommends a command-line option.
  const reason = tlsReasonOf(error)
  if (reason !== undefined) return withTlsRemedy(tlsProblems[reason], reason)
  const outdated = explainTls(error)
  if (outdated !== undefined) return `TLS failed: ${outdated}`
  const text = error instanceof Error && 'responseText' in error ? String(error.responseText ?? '') : ''
  return printable(
    text === '' ? errorMessage(error) : `${errorMessage(error)}: ${withLoginAdvice(text)}`,
  ).slice(0, 300)
}

/** IMAP4rev2 includes these extensions, so its servers need not list them (RFC 9051, appendix E). */
export function supports(
  { capabilities, enabled }: Pick<ImapFlow, 'capabilities' | 'enabled'>,
  extension: 'IDLE' | 'UIDPLUS',
): boolean {
  const isRev2 = enabled.has('IMAP4REV2') || (capabilities.has('IMAP4rev2') && !capabilities.has('IMAP4rev1'))
  return isRev2 || capabilities.has(extension)
}
