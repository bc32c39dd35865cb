/** The IMAP client for the operator's own mailboxes: connection limits and error messages. */
import { ImapFlow, type ImapFlowOptions } from 'imapflow'
import { withLoginAdvice } from '../dialogue/login-advice.ts'
import { type TlsChoices, tlsOptionsOf } from '../dialogue/tls-options.ts'
import { explainTls } from '../dialogue/tls-problem.ts'
import { errorMessage } from '../errors.ts'
import { printable } from '../printable.ts'
import type { Runtime } from '../runtime.ts'
import { addCramMd5 } from './cram.ts'

export type ImapAccount = TlsChoices & {
  host: string
  /** Where to connect, if the host has been looked up already. */
  address?: string
  port: number
  /** TLS from the first byte; otherwise STARTTLS if it is offered. Certificates are always verified. */
  secure: boolean
  /** Without `secure`: fail if STARTTLS is not offered. */
  requiresTls?: true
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
  const { host, address, port, secure, user, password } = account
  return {
    host: address ?? host,
    ...(address !== undefined && address !== host && { servername: host }),
    port,
    secure,
    ...(account.requiresTls && !secure && { doSTARTTLS: true }),
    auth: accessToken === undefined ? { user, pass: password } : { user, accessToken },
    tls: { rejectUnauthorized: true, ...tlsOptionsOf(account) },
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

/** imapflow's message is just "Command failed". The server's response is in a separate field. */
export function imapMessage(error: unknown): string {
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
