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
  /** Checks each address right before it is used. Absent if the operator configured the host. */
  admit?: ((address: string, port: number) => TargetVerdict) | undefined
  /** Asked after a failed connection: whether this machine, not the server, lacks the way to the address. */
  lacksRoute?: LacksRoute | undefined
  /** Remembers across messages which servers fail at TLS. Used only if TLS is opportunistic. */
  brokenTls?: BrokenTls | undefined
  /** Called for each connection to port 25 that succeeded or timed out. */
  notePort25?: NotePort25 | undefined
}

export type LacksRoute = (address: string, failure: DialogueFailure) => Promise<boolean>
export type NotePort25 = (address: string, what: 'answered' | 'timed_out') => void

/** One address to try. `tls` is `never` when falling back to plain text after broken TLS. */
export type Route = { host: string; address: string; tls: TlsMode }
/** The parameters of one attempt: its address and its share of the time. */
export type HostAttempt = Route & Pick<TalkOptions, 'deadlineMs' | 'connectMs' | 'openingMs' | 'handshakeMs'>

/** The result of the successful attempt, and the server that it reached. */
export type Tried<T> = T & {
  host: string
  address: string
  port: number
  attempts: readonly Attempt[]
}

const connectMsMax = 30_000
/** Some servers make unknown clients wait up to 30 s for the greeting. */
const openingMsMax = 60_000
const handshakeMsMax = 30_000
const shareMsMin = 1000

/**
 * Returns the result of the first successful attempt. Stops early at a response that other servers would only
 * repeat.
 * @throws DialogueFailure, the most informative of all attempts; MailscoutError TARGET_FORBIDDEN if no
 * address is allowed, or NO_OWN_ROUTE if this machine can reach none.
 */
export async function tryHosts<T>(
  hosts: readonly MailHost[],
  options: HostsOptions,
  attempt: (turn: HostAttempt) => Promise<T>,
): Promise<Tried<T>> {
  const { runtime, port } = options
  const notePort25 = port === 25 ? options.notePort25 : undefined
  const endMs = runtime.monotonicMs() + options.deadlineMs
  const routes: (Route & { isSecondTry?: boolean })[] = hosts.flatMap(({ host, addresses }) =>
    addresses.map(({ address }) => ({ host, address, tls: firstTls(address, options) })),
  )
  const attempts: Attempt[] = []
  const reached = new Set<Reached>()
  let mostRelevant: { error: DialogueFailure; attempt: Attempt } | undefined
  const failures = new Map<string, DialogueFailure>()
  const unroutable: string[] = []
  for (let route = routes.shift(); route !== undefined; route = routes.shift()) {
    const { host, address, tls } = route
    const verdict = options.admit?.(address, port)
    if (verdict?.allowed === false) {
      attempts.push({ host, address, port, outcome: `not tried: ${verdict.reason}`, connected: false })
      continue
    }
    const leftMs = endMs - runtime.monotonicMs()
    if (leftMs <= 0 && mostRelevant !== undefined) break
    const tried = { host, address, port, ...asBackup(host, hosts, failures) }
    try {
      const result = await attempt({ host, address, tls, ...timesFor(tls, leftMs, routes.length) })
      attempts.push({ ...tried, outcome: 'accepted', connected: true })
      notePort25?.(address, 'answered')
      return { ...result, host, address, port, attempts }
    } catch (error) {
      if (!(error instanceof DialogueFailure)) throw error
      const { stage, message, reasonCode } = error
      const connected = stage !== 'connect'
      if (!connected && (await options.lacksRoute?.(address, error))) {
        attempts.push({ ...tried, outcome: 'this machine has no route to it', connected })
        unroutable.push(address)
        continue
      }
      const failed: Attempt = { ...tried, outcome: `${stage}: ${message}`, connected, reasonCode }
      attempts.push(failed)
      if (!failures.has(host)) failures.set(host, error)
      if (connected) notePort25?.(address, 'answered')
      else if (timedOut(error)) notePort25?.(address, 'timed_out')
      for (const reach of error.reached) reached.add(reach)
      if (options.tls === 'opportunistic' && isAboutTls(route, error)) {
        const inPlainText = tls === 'never'
        if (inPlainText) options.brokenTls?.delete(address, port)
        else options.brokenTls?.add(address, port)
        if (!route.isSecondTry)
          routes.unshift({ ...route, tls: inPlainText ? 'opportunistic' : 'never', isSecondTry: true })
        // The TLS failure is more informative than the server's demand for TLS, so do not record the latter.
        if (inPlainText) continue
      }
      if (mostRelevant === undefined || weight(error) > weight(mostRelevant.error))
        mostRelevant = { error, attempt: failed }
      if (isFinal(error)) break
    }
  }
  if (mostRelevant !== undefined) {
    mostRelevant.attempt.isReported = true
    throw mostRelevant.error.withAttempts(attempts, [...reached])
  }
  throw whyNoneWasTried(attempts, unroutable)
}

function whyNoneWasTried(attempts: readonly Attempt[], unroutable: readonly string[]): MailscoutError {
  if (unroutable.length > 0)
    return new MailscoutError('NO_OWN_ROUTE', `The probe's host has no route to ${unroutable.join(', ')}.`)
  const reasons = attempts.map(({ outcome }) => outcome).join('; ')
  return new MailscoutError(
    'TARGET_FORBIDDEN',
    `None of the mail server's addresses is an allowed target: ${reasons}.`,
  )
}

/** Hosts of the same priority share the load, so none of them is a backup. */
function asBackup(
  name: string,
  hosts: readonly MailHost[],
  failures: ReadonlyMap<string, DialogueFailure>,
): Pick<Attempt, 'preferred'> {
  const { priority = 0, unresolved } = hosts.find(({ host }) => host === name) ?? {}
  if (unresolved !== undefined) return { preferred: { host: unresolved } }
  const host = hosts.find((other) => other.priority < priority && failures.has(other.host))?.host ?? ''
  const failure = failures.get(host)
  return failure === undefined ? {} : { preferred: { host, failure } }
}

/**
 * Splits the remaining time. A server that drops packets or never greets must leave time for the next ones,
 * and a hanging handshake must leave time for the plain text fallback.
 */
function timesFor(tls: TlsMode, leftMs: number, others: number): Omit<HostAttempt, keyof Route> {
  const shareMs = Math.max(shareMsMin, leftMs / (others + 1))
  return {
    deadlineMs: Math.max(0, leftMs),
    connectMs: Math.min(connectMsMax, shareMs),
    openingMs: others === 0 ? undefined : Math.min(openingMsMax, shareMs),
    handshakeMs: tls === 'opportunistic' ? Math.min(handshakeMsMax, leftMs / 2) : undefined,
  }
}

/** Excludes attempts that we cut short, because a wait of less than a second proves nothing. */
const timedOut = ({ cause, stages }: DialogueFailure): boolean =>
  [undefined, 'ETIMEDOUT'].includes((cause as NodeJS.ErrnoException | undefined)?.code) &&
  (stages.at(-1)?.ms ?? 0) >= shareMsMin * 0.9

const firstTls = (address: string, { tls, port, brokenTls }: HostsOptions): TlsMode =>
  tls === 'opportunistic' && brokenTls?.has(address, port) ? 'never' : tls

/**
 * Whether to retry the same server with TLS switched on or off. Broken TLS does not stop delivery between
 * mail servers (RFC 7435), and a server known for broken TLS may since have fixed it and now require it.
 */
const isAboutTls = ({ tls }: Route, { stage, category, reply }: DialogueFailure): boolean =>
  tls === 'never'
    ? reply !== undefined && /\b(start)?tls\b|\bencrypt/i.test(reply.text)
    : category === 'tls' || (category === 'connection' && afterTlsStages.includes(stage))
/** Some servers disconnect at STARTTLS, or at the first command after the handshake. */
const afterTlsStages: readonly string[] = ['starttls', 'ehlo2']

/** A rejection in these stages concerns the server, not the message. Like Postfix, we try the next one. */
const openingStages: ReadonlySet<string> = new Set([
  'connect',
  'banner',
  'ehlo',
  'capability',
  'starttls',
  'tls',
  'ehlo2',
])

/** Permanently rejected, possibly accepted, or out of time: no other server may be tried. */
const isFinal = ({ acceptedUnknown, category, stage }: DialogueFailure): boolean =>
  acceptedUnknown || category === 'deadline' || (category === 'permanent' && !openingStages.has(stage))

/** Ranks failures by how much they say about the mail system. The first with the highest rank is reported. */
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
