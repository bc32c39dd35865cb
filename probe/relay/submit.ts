/** One SMTP session with the relay, by nodemailer. */

import SMTPConnection, { type SMTPConnectionCustomAuthContext } from 'nodemailer/lib/smtp-connection'
import { type Credentials, redactor } from '../../common/dialogue/credentials.ts'
import { mechanismsFor, SaslExchange } from '../../common/dialogue/sasl.ts'
import { tlsOptionsOf } from '../../common/dialogue/tls-options.ts'
import { explainTls } from '../../common/dialogue/tls-problem.ts'
import { errorMessage } from '../../common/errors.ts'
import { printable } from '../../common/printable.ts'
import { type Instant, instantNow, type Runtime } from '../../common/runtime.ts'
import type { Stage } from '../../common/wire/results.ts'
import { isRefusal } from '../inbox/oauth.ts'
import type { ReadCredentials } from './credentials.ts'
import type { RelayAccount } from './setting.ts'

export type RelayMessage = { from: string; to: string; text: string; envelopeId?: string }

export type Submission = { stages: Stage[]; words: string } & (
  | { ok: true; at: Instant }
  /** `command`: the one that the relay rejected, as nodemailer names it. */
  | { ok: false; stage: string; command?: string | undefined; code?: number | undefined }
)

export type SubmitHow = {
  runtime: Runtime
  credentials: ReadCredentials
  budgetMs: number
  signal: AbortSignal
}

const connectMsMax = 20_000

/** Without a message it only logs in. Never rejects. */
export async function submitToRelay(
  account: RelayAccount,
  message: RelayMessage | undefined,
  { runtime, credentials, budgetMs, signal }: SubmitHow,
): Promise<Submission> {
  let login: Credentials | undefined
  try {
    login = await credentials()
  } catch (error) {
    const code = isRefusal(error) ? 535 : undefined
    return { ok: false, stages: [], stage: 'relay_token', code, words: errorMessage(error).slice(0, 250) }
  }
  const connection = new SMTPConnection({
    ...connectionOptions(account),
    customAuth: { SHARED: (session) => login && logIn(session, login, account) },
  })
  const broken = Promise.withResolvers<never>()
  connection.on('error', broken.reject)
  connection.on('end', () => broken.reject(new Error('The relay closed the connection')))
  const giveUp = () => broken.reject(new Error('The relay did not answer in time'))
  const cancel = runtime.setTimer(budgetMs, giveUp)
  signal.addEventListener('abort', giveUp)
  const clean = (text: string) => printable(login === undefined ? text : redactor(login)(text)).slice(0, 250)
  const stages: Stage[] = []
  const during = async <T>(name: string, work: (done: (error?: Error | null, value?: T) => void) => void) => {
    const beganMs = runtime.monotonicMs()
    const working = new Promise<T | undefined>((resolve, reject) =>
      work((error, value) => (error ? reject(error) : resolve(value))),
    )
    return await Promise.race([working, broken.promise]).finally(() =>
      stages.push({ name, ms: runtime.monotonicMs() - beganMs }),
    )
  }
  try {
    await during('relay_connect', (done) => connection.connect(done))
    const auth = login && { method: 'SHARED', user: login.user, pass: login.password }
    if (auth !== undefined) await during('relay_login', (done) => connection.login(auth, done))
    const accepted =
      message &&
      (await during<{ response: string }>('relay_accept', (done) =>
        connection.send(envelopeOf(message), message.text, done),
      ))
    connection.quit()
    return { ok: true, at: instantNow(runtime), stages, words: clean(accepted?.response ?? '') }
  } catch (error) {
    connection.close()
    const { command, responseCode: code, response } = error as Record<string, never>
    const stage = stages.at(-1)?.name ?? 'relay_connect'
    return {
      ok: false,
      stages,
      stage,
      command,
      code,
      words: clean(response ?? explainTls(error, account.legacy_tls) ?? errorMessage(error)),
    }
  } finally {
    cancel()
    signal.removeEventListener('abort', giveUp)
  }
}

/** By the same mechanisms, in the same order, as the monitors. */
async function logIn(session: SMTPConnectionCustomAuthContext, login: Credentials, relay: RelayAccount) {
  const [mechanism = 'PLAIN'] = mechanismsFor(login, session.authMethods)
  const exchange = new SaslExchange(mechanism, login, relay)
  let reply = await session.sendCommand(`AUTH ${exchange.start(400)}`)
  // Not `status`, which is 0 for a reply without text or with several lines.
  while (reply.response.startsWith('334'))
    reply = await session.sendCommand(exchange.respond(reply.response.slice(4)))
  if (!reply.response.startsWith('235')) throw new Error('The relay rejected the login')
}

const connectionOptions = ({ host, port, tls, ...choices }: RelayAccount) => ({
  host,
  port,
  secure: tls === 'implicit',
  requireTLS: tls === 'starttls',
  tls: { rejectUnauthorized: true, ...tlsOptionsOf(choices) },
  dnsTimeout: connectMsMax,
  connectionTimeout: connectMsMax,
  greetingTimeout: connectMsMax,
  // Also ends a session whose QUIT is never answered.
  socketTimeout: 3 * connectMsMax,
})

const envelopeOf = ({ from, to, envelopeId }: RelayMessage) => ({
  from,
  to,
  ...(envelopeId === undefined ? {} : { dsn: { envid: envelopeId, notify: ['FAILURE', 'DELAY'] } }),
})
