/** Tries the addresses of some hosts in turn, within one deadline, as a mail server does (RFC 5321 §5.1). */
import { type Attempt, DialogueFailure, type FailureCategory, type Reached } from '../dialogue/failure.ts'
import type { TalkOptions } from '../dialogue/talk.ts'
import { MailscoutError } from '../errors.ts'
import type { Runtime } from '../runtime.ts'
import type { TargetVerdict } from './address-policy.ts'
import type { BrokenTls } from './broken-tls.ts'
import type { TlsMode } from './dialogue.ts'
import type { MailHost } from './mx.ts'

export type HostsOptions = {
  runtime: Runtime
  port: number
  tls: TlsMode
  /** For all addresses together. */
  deadlineMs: number
  /** Asked about each address right before it is used; absent if the operator named the host. */
  admit?: ((address: string, port: number) => TargetVerdict) | undefined
  /** Remembers between mails which servers fail at TLS; read only where TLS is opportunistic. */
  brokenTls?: BrokenTls | undefined
  /** Told of each connection to port 25 that came about or timed out. */
  notePort25?: NotePort25 | undefined
}

export type NotePort25 = (address: string, what: 'answered' | 'timed_out') => void

/** One address to try. `tls` is `never` where plain text takes the place of broken TLS. */
export type Route = { host: string; address: string; tls: TlsMode }
/** What each attempt is given: its address, and its share of the time. */
export type Turn = Route & Pick<TalkOptions, 'deadlineMs' | 'connectMs' | 'openingMs' | 'handshakeMs'>

/** What the successful attempt gave, and where. */
export type Tried<T> = T & {
  host: string
  address: string
  port: number
  /** Every try in order, the successful one last. */
  attempts: readonly Attempt[]
}

const connectMsMax = 30_000
/** Some servers let strangers wait for up to 30 s before they greet. */
const openingMsMax = 60_000
const handshakeMsMax = 30_000
const shareMsMin = 1000

/**
 * The result of the first attempt that succeeds. Stops early at an answer that the others would only repeat.
 * @throws DialogueFailure, the most telling of all attempts; MailscoutError TARGET_FORBIDDEN if we may
 * connect to no address.
 */
export async function tryHosts<T>(
  hosts: readonly MailHost[],
  options: HostsOptions,
  attempt: (turn: Turn) => Promise<T>,
): Promise<Tried<T>> {
  const { runtime, port } = options
  const notePort25 = port === 25 ? options.notePort25 : undefined
  const endMs = runtime.monotonicMs() + options.deadlineMs
  const routes: (Route & { isSecondTry?: boolean })[] = hosts.flatMap(({ host, addresses }) =>
    addresses.map(({ address }) => ({ host, address, tls: firstTls(address, options) })),
  )
  const attempts: Attempt[] = []
  const reached = new Set<Reached>()
  let mostRelevant: DialogueFailure | undefined
  for (let route = routes.shift(); route !== undefined; route = routes.shift()) {
    const { host, address, tls } = route
    const verdict = options.admit?.(address, port)
    if (verdict?.allowed === false) {
      attempts.push({ host, address, port, outcome: `not tried: ${verdict.reason}` })
      continue
    }
    const leftMs = endMs - runtime.monotonicMs()
    if (leftMs <= 0 && mostRelevant !== undefined) break
    try {
      const result = await attempt({ host, address, tls, ...timesFor(tls, leftMs, routes.length) })
      attempts.push({ host, address, port, outcome: 'accepted' })
      notePort25?.(address, 'answered')
      return { ...result, host, address, port, attempts }
    } catch (error) {
      if (!(error instanceof DialogueFailure)) throw error
      attempts.push({ host, address, port, outcome: `${error.stage}: ${error.message}` })
      if (error.stage !== 'connect') notePort25?.(address, 'answered')
      else if (timedOut(error)) notePort25?.(address, 'timed_out')
      for (const stage of error.reached) reached.add(stage)
      if (options.tls === 'opportunistic' && isAboutTls(route, error)) {
        const inPlainText = tls === 'never'
        if (inPlainText) options.brokenTls?.delete(address, port)
        else options.brokenTls?.add(address, port)
        if (!route.isSecondTry)
          routes.unshift({ ...route, tls: inPlainText ? 'opportunistic' : 'never', isSecondTry: true })
        // How TLS fails says more than that the server demands it.
        if (inPlainText) continue
      }
      if (mostRelevant === undefined || weight(error) > weight(mostRelevant)) mostRelevant = error
      if (isFinal(error)) break
    }
  }
  if (mostRelevant !== undefined) throw mostRelevant.withAttempts(attempts, [...reached])
  const reasons = attempts.map(({ outcome }) => outcome).join('; ')
  throw new MailscoutError(
    'TARGET_FORBIDDEN',
    `None of the mail server's addresses is an allowed target: ${reasons}.`,
  )
}

/**
 * A server that takes no packets, or takes connections and stays silent, must not use up the time of those
 * after it, nor a hanging handshake that of plain text.
 */
function timesFor(tls: TlsMode, leftMs: number, others: number): Omit<Turn, keyof Route> {
  const shareMs = Math.max(shareMsMin, leftMs / (others + 1))
  return {
    deadlineMs: Math.max(0, leftMs),
    connectMs: Math.min(connectMsMax, shareMs),
    openingMs: others === 0 ? undefined : Math.min(openingMsMax, shareMs),
    handshakeMs: tls === 'opportunistic' ? Math.min(handshakeMsMax, leftMs / 2) : undefined,
  }
}

/** Not an attempt that we cut short: one that waited less than a second shows nothing. */
const timedOut = ({ cause, stages }: DialogueFailure): boolean =>
  [undefined, 'ETIMEDOUT'].includes((cause as NodeJS.ErrnoException | undefined)?.code) &&
  (stages.at(-1)?.ms ?? 0) >= shareMsMin * 0.9

const firstTls = (address: string, { tls, port, brokenTls }: HostsOptions): TlsMode =>
  tls === 'opportunistic' && brokenTls?.has(address, port) ? 'never' : tls

/**
 * Whether the same server may take the mail the other way. Between mail servers broken TLS does not stop a
 * mail (RFC 7435), and one that was known for it may have repaired its TLS since, and insist on it.
 */
const isAboutTls = ({ tls }: Route, { stage, category, reply }: DialogueFailure): boolean =>
  tls === 'never'
    ? reply !== undefined && /\b(start)?tls\b|\bencrypt/i.test(reply.text)
    : category === 'tls' || (category === 'connection' && afterTlsStages.includes(stage))
/** Some servers hang up at STARTTLS, or finish the handshake and hang up at the first word after it. */
const afterTlsStages: readonly string[] = ['starttls', 'ehlo2']

/**
 * Until here a refusal is about that server, and not about the mail or the mailbox: like Postfix, we go on to
 * the next.
 */
const openingStages: ReadonlySet<string> = new Set([
  'connect',
  'banner',
  'ehlo',
  'capability',
  'starttls',
  'tls',
  'ehlo2',
])

/** Refused for good, perhaps accepted, or out of time: no other server may be asked. */
const isFinal = ({ acceptedUnknown, category, stage }: DialogueFailure): boolean =>
  acceptedUnknown || category === 'deadline' || (category === 'permanent' && !openingStages.has(stage))

/** The failure that says most about the mail system is reported; among equals the first. */
function weight(failure: DialogueFailure): number {
  const order: readonly FailureCategory[] = [
    'connection',
    'deadline',
    'tls',
    'protocol',
    'temporary',
    'permanent',
  ]
  return isFinal(failure) && failure.category !== 'deadline' ? order.length : order.indexOf(failure.category)
}
