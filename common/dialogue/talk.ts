/**
 * One attempt at one server address, stage by stage, under one deadline. The protocol client defines the
 * stages. This class times them, enforces their timeouts, and records which one failed.
 */
import type { SecureContext } from 'node:tls'
import { errorMessage, isMailscoutError } from '../errors.ts'
import type { Runtime } from '../runtime.ts'
import type { TlsDetails } from './certificate.ts'
import { Channel, type Protocol } from './channel.ts'
import { DialogueError, DialogueFailure, type Reached, type StageTime } from './failure.ts'
import { identityCheckOf, type TlsChoices, tlsContextOf } from './tls-options.ts'

export type TalkOptions = TlsChoices & {
  /** The IP address to connect to, already checked against the address policy. */
  address: string
  port: number
  /** The server's name, for SNI and its certificate. */
  host: string
  /** Overrides `ca` and `legacy_tls`. Create it once and reuse it. */
  tlsContext?: SecureContext | undefined
  /** How long the whole attempt may take, in milliseconds from the call. */
  deadlineMs: number
  /** How long connecting alone may take; default 30 s (as Postfix), at most the deadline. */
  connectMs?: number | undefined
  /**
   * The timeout for connecting, greeting and TLS together, which leaves time to try another server. By
   * default only the deadline applies.
   */
  openingMs?: number | undefined
  /** The timeout for the TLS handshake alone, which leaves time to fall back to plain text. */
  handshakeMs?: number | undefined
  localAddress?: string | undefined
  /** Aborts the attempt early, as the deadline would. */
  signal?: AbortSignal | undefined
  runtime: Runtime
}

export type TalkResult = {
  stages: readonly StageTime[]
  reached: readonly Reached[]
  tls?: TlsDetails
}

const connectMsDefault = 30_000
/** A server that has begun its greeting is alive, so it gets this long even if other servers remain. */
const slowGreetingMsMax = 60_000
/** After its certificate was rejected, a server gets this long to greet, so that we can quit properly. */
const partingMsMax = 1000
/** A session ticket arrives within a round trip of the handshake. A server without tickets costs as much. */
const ticketMs = (connectTookMs: number): number => Math.min(2 * connectTookMs + 25, 500)

export class Talk<Reply> {
  readonly channel: Channel<Reply>
  readonly stages: StageTime[] = []
  readonly #options: TalkOptions
  #stage = 'connect'
  greeted = false
  /** The server may have carried out the request, although its response is missing. */
  acceptedUnknown = false

  constructor(protocol: Protocol<Reply>, options: TalkOptions) {
    this.#options = options
    this.channel = new Channel(options.runtime, protocol)
  }

  get stage(): string {
    return this.#stage
  }

  get report(): TalkResult {
    const { tls } = this.channel
    const reached = [
      ...(this.greeted ? ['ehlo' as const] : []),
      ...(tls?.authorized ? ['verified_tls' as const] : []),
    ]
    return { stages: this.stages, reached, ...(tls && { tls }) }
  }

  /**
   * Runs the session to its end, and closes the connection in the background.
   * @throws DialogueFailure for any network or protocol failure, and MailscoutError for a caller error.
   */
  async run<T>(dialogue: () => Promise<T>): Promise<T> {
    const result = await this.step(this.#options.deadlineMs, dialogue)
    this.channel.quit()
    return result
  }

  /** Like `run`, for part of a longer session: the connection stays open unless `dialogue` fails. */
  async step<T>(deadlineMs: number, dialogue: () => Promise<T>): Promise<T> {
    const { runtime, signal } = this.#options
    const cancelDeadline = runtime.setTimer(deadlineMs, () => this.#timeOut(deadlineMs))
    const aborted = () => new DialogueError('deadline', 'The attempt was aborted before its timeout.')
    const abort = () => this.channel.giveUp(aborted())
    signal?.addEventListener('abort', abort, { once: true })
    if (signal?.aborted) {
      // Between two steps no reply is outstanding, so we can quit properly.
      this.channel.quit(aborted())
      abort()
    }
    try {
      return await dialogue()
    } catch (error) {
      // Quit properly after a rejection too, as the protocols require. An ended channel ignores this.
      this.channel.quit()
      throw this.#failure(error)
    } finally {
      cancelDeadline()
      signal?.removeEventListener('abort', abort)
    }
  }

  async connect(): Promise<void> {
    const { connectMs = connectMsDefault, deadlineMs } = this.#options
    await this.during('connect', () =>
      this.channel.open({ ...this.#options, connectMs: Math.min(connectMs, deadlineMs) }),
    )
  }

  /** Upgrades the connection to TLS. With `verify`, the certificate must be valid. */
  async secure(verify: boolean): Promise<void> {
    const { channel } = this
    const { host, tlsContext, legacy_tls: isLegacy = false, handshakeMs } = this.#options
    const context = tlsContext ?? tlsContextOf(this.#options)
    const checkIdentity = identityCheckOf(this.#options)
    const how = {
      host,
      verify,
      context,
      checkIdentity,
      isLegacy,
      ticketMs: ticketMs(this.stages[0]?.ms ?? 0),
    }
    try {
      await this.during('tls', () => this.within(handshakeMs, () => channel.upgrade(how)))
    } catch (error) {
      // Postfix logs a QUIT before its greeting as improper pipelining.
      if (channel.isOpen && !channel.hasReplied)
        await this.within(partingMsMax, () => channel.reply()).catch(() => {})
      throw error
    }
  }

  /** Runs the connect, greeting and TLS stages under `openingMs`. */
  async opening<T>(work: () => Promise<T>): Promise<T> {
    const { runtime, openingMs } = this.#options
    if (openingMs === undefined) return await work()
    let cancel = runtime.setTimer(openingMs, () => {
      if (!this.channel.isInGreeting || openingMs >= slowGreetingMsMax) this.#notReady(openingMs)
      else cancel = runtime.setTimer(slowGreetingMsMax - openingMs, () => this.#notReady(slowGreetingMsMax))
    })
    try {
      return await work()
    } finally {
      cancel()
    }
  }

  /** Times one stage, even if it fails. */
  async during<T>(name: string, work: () => Promise<T>): Promise<T> {
    const { runtime } = this.#options
    this.#stage = name
    const beganMs = runtime.monotonicMs()
    try {
      return await work()
    } finally {
      this.stages.push({ name, ms: runtime.monotonicMs() - beganMs })
    }
  }

  /** Ends the attempt if `work` takes longer than `limitMs`. Without it, only the deadline applies. */
  async within<T>(limitMs: number | undefined, work: () => Promise<T>): Promise<T> {
    if (limitMs === undefined) return await work()
    const cancel = this.#options.runtime.setTimer(limitMs, () => this.#notReady(limitMs))
    try {
      return await work()
    } finally {
      cancel()
    }
  }

  #notReady(limitMs: number): void {
    const category = this.#stage === 'tls' ? 'tls' : 'connection'
    const message = `The server was not ready within ${Math.round(limitMs / 1000)} s.`
    this.channel.giveUp(new DialogueError(category, message, { reasonCode: 'timed_out' }))
  }

  #timeOut(deadlineMs: number): void {
    const time = `${Math.round(deadlineMs / 100) / 10} s`
    const message = this.channel.isInGreeting
      ? `The timeout is too short: the server began its greeting, but had not finished it after ${time}. ` +
        'Filters such as postscreen make new clients wait. Raise the timeout, or allowlist this client.'
      : `The server did not finish within ${time}.`
    const reasonCode = this.channel.isInGreeting ? 'greeting_unfinished' : 'timed_out'
    this.channel.giveUp(new DialogueError('deadline', message, { reasonCode }))
  }

  #failure(error: unknown): unknown {
    const details = { ...this.report, acceptedUnknown: this.acceptedUnknown, cause: error }
    if (error instanceof DialogueError) {
      const { category, message, reply, reasonCode, cause } = error
      return new DialogueFailure(category, this.#stage, message, { ...details, reply, reasonCode, cause })
    }
    if (isMailscoutError(error)) return error
    return new DialogueFailure(
      'connection',
      this.#stage,
      `The session failed: ${errorMessage(error)}`,
      details,
    )
  }
}
