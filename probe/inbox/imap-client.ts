/** The IMAP client for the return mailbox: connection limits, reconnect back-off and error messages. */
import { ImapFlow, type ImapFlowOptions } from 'imapflow'
import { withLoginAdvice } from '../../common/dialogue/login-advice.ts'
import { type TlsChoices, tlsOptionsOf } from '../../common/dialogue/tls-options.ts'
import { explainTls } from '../../common/dialogue/tls-problem.ts'
import { errorMessage } from '../../common/errors.ts'
import { printable } from '../../common/printable.ts'
import { type Runtime, randomFraction } from '../../common/runtime.ts'
import { addCramMd5 } from './imap-cram.ts'
import { rawBytesMax } from './inbox.ts'
import { isRefusal } from './oauth.ts'

export type ImapAccount = TlsChoices & {
  host: string
  port: number
  /** TLS from the first byte; otherwise STARTTLS if it is offered. Certificates are always verified. */
  secure: boolean
  user: string
  password?: string
}

const backoffMsMax = 60_000
/** Providers lock accounts that fail to log in too often. */
const backoffAfterRefusalMs = 5 * 60_000

export function createClient(account: ImapAccount, accessToken?: string): ImapFlow {
  const client = new ImapFlow(clientOptions(account, accessToken))
  const { user, password } = account
  if (accessToken === undefined && password !== undefined) addCramMd5(client, { user, password })
  return client
}

/** Sets all of the library's size limits, because its defaults let a server send a gigabyte. */
export function clientOptions(account: ImapAccount, accessToken?: string): ImapFlowOptions {
  const { host, port, secure, user, password } = account
  return {
    host,
    port,
    secure,
    auth: accessToken === undefined ? { user, pass: password } : { user, accessToken },
    tls: { rejectUnauthorized: true, ...tlsOptionsOf(account) },
    clientInfo: { name: 'Mailscout' },
    logger: false,
    disableAutoIdle: true,
    disableCompression: true,
    connectionTimeout: 30_000,
    // We poll every 30 s, so a connection that is silent for more than two intervals is dead.
    socketTimeout: 75_000,
    maxLiteralSize: 2 * rawBytesMax,
    maxLineLength: 4 * rawBytesMax,
    maxResponseSize: 8 * rawBytesMax,
    maxResponseTokens: 100_000,
  }
}

/** Doubles from 1 s up to a minute. Half of it is jitter, so that probes do not all reconnect at once. */
export function backoffMs(failures: number, error: unknown, runtime: Pick<Runtime, 'randomBytes'>): number {
  const wholeMs = isRefusal(error)
    ? backoffAfterRefusalMs
    : Math.min(backoffMsMax, 1000 * 2 ** Math.min(failures - 1, 16))
  return wholeMs * (0.5 + randomFraction(runtime) / 2)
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

/** IMAP4rev2 includes these extensions, so its servers need not list them (RFC 9051, appendix E). */
export function supports(
  { capabilities, enabled }: Pick<ImapFlow, 'capabilities' | 'enabled'>,
  extension: 'IDLE' | 'UIDPLUS',
): boolean {
  const isRev2 = enabled.has('IMAP4REV2') || (capabilities.has('IMAP4rev2') && !capabilities.has('IMAP4rev1'))
  return isRev2 || capabilities.has(extension)
}

/** imapflow's message is just "Command failed". The server's response is in a separate field. */
export function imapMessage(error: unknown): string {
  const outdated = explainTls(error)
  if (outdated !== undefined) return `TLS failed: ${outdated}`
  const text = error instanceof Error && 'responseText' in error ? String(error.responseText ?? '') : ''
  return printable(
    text === '' ? errorMessage(error) : `${errorMessage(error)}: ${withLoginAdvice(text)}`,
  ).slice(0, 300)
}
