/**
 * One attempt at one server address, stage by stage, under one deadline. The protocol that leads the dialogue
 * says what is a stage; here each is timed, cut off when its time is over, and named where it fails.
 */
import type { SecureContext } from 'node:tls'
import { errorMessage, isMailscoutError } from '../errors.ts'
import type { Runtime } from '../runtime.ts'
import type { TlsReport } from './certificate.ts'
import { Channel, type Protocol } from './channel.ts'
import { DialogueError, DialogueFailure, type Reached, type StageTime } from './failure.ts'
import { type TlsChoices, tlsContextOf } from './tls-options.ts'

export type TalkOptions = TlsChoices & {
  /** The IP address to connect to, already checked against the address policy. */
  address: string
  port: number
  /** The server's name, for SNI and its certificate. */
  host: string
  /** Takes the place of `ca` and `legacy_tls`. Make it once for many dialogues. */
  tlsContext?: SecureContext | undefined
  /** How long the whole attempt may take, in milliseconds from the call. */
  deadlineMs: number
  /** How long connecting alone may take; default 30 s (as Postfix), at most the deadline. */
  connectMs?: number | undefined
  /**
   * How long connecting, greeting and TLS may take together, where another server is to have its turn;
   * default: the deadline alone counts.
   */
  openingMs?: number | undefined
  /** How long the TLS handshake alone may take, where plain text is to have its turn. */
  handshakeMs?: number | undefined
  /** The local IP address to connect from. */
  localAddress?: string | undefined
  /** Gives the attempt up early, as the deadline would. */
  signal?: AbortSignal | undefined
  runtime: Runtime
}

/** How the dialogue went. */
export type TalkReport = {
  stages: readonly StageTime[]
  reached: readonly Reached[]
  tls?: TlsReport
}

const connectMsDefault = 30_000
/**
 * A server that has begun its greeting is alive, and gets this long even where others wait for their turn.
 */
const slowGreetingMsMax = 60_000
/** After its certificate was rejected, a server gets this long to greet, so that we can say goodbye. */
const partingMsMax = 1000
/**
 * A session ticket comes within a round trip after the handshake. A server without tickets costs this much.
 */
const ticketMs = (connectTookMs: number): number => Math.min(2 * connectTookMs + 25, 500)

export class Talk<Reply> {
  readonly channel: Channel<Reply>
  readonly stages: StageTime[] = []
  readonly #options: TalkOptions
  #stage = 'connect'
  /** The server has answered in its protocol. */
  greeted = false
  /** What was asked for may have been done, although its answer is missing. */
  acceptedUnknown = false

  constructor(protocol: Protocol<Reply>, options: TalkOptions) {
    this.#options = options
    this.channel = new Channel(options.runtime, protocol)
  }

  get stage(): string {
    return this.#stage
  }

  get report(): TalkReport {
    const { tls } = this.channel
    const reached = [
      ...(this.greeted ? ['ehlo' as const] : []),
      ...(tls?.authorized ? ['verified_tls' as const] : []),
    ]
    return { stages: this.stages, reached, ...(tls && { tls }) }
  }

  /**
   * Leads the dialogue to its end; the connection is closed in the background.
   * @throws DialogueFailure for all that happens on the wire, and MailscoutError for a fault of the caller's
   * own.
   */
  async run<T>(lead: () => Promise<T>): Promise<T> {
    const result = await this.step(this.#options.deadlineMs, lead)
    this.channel.quit()
    return result
  }

  /** As `run`, for a part of a longer session: the connection stays open unless `lead` fails. */
  async step<T>(deadlineMs: number, lead: () => Promise<T>): Promise<T> {
    const { runtime, signal } = this.#options
    const cancelDeadline = runtime.setTimer(deadlineMs, () => this.#timeOut(deadlineMs))
    const aborted = () => new DialogueError('deadline', 'The attempt was aborted before its timeout.')
    const abort = () => this.channel.giveUp(aborted())
    signal?.addEventListener('abort', abort, { once: true })
    if (signal?.aborted) {
      // Between two steps no reply is outstanding, so there can be a goodbye.
      this.channel.quit(aborted())
      abort()
    }
    try {
      return await lead()
    } catch (error) {
      // Says goodbye also after a refusal, as protocols ask. A channel that has ended ignores this.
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

  /** Puts TLS on the connection. `verify`: only with a good certificate. */
  async secure(verify: boolean): Promise<void> {
    const { channel } = this
    const { host, tlsContext, legacy_tls: isLegacy = false, handshakeMs } = this.#options
    const context = tlsContext ?? tlsContextOf(this.#options)
    const how = { host, verify, context, isLegacy, ticketMs: ticketMs(this.stages[0]?.ms ?? 0) }
    try {
      await this.during('tls', () => this.within(handshakeMs, () => channel.upgrade(how)))
    } catch (error) {
      // Postfix logs a QUIT before its greeting as improper pipelining.
      if (channel.isOpen && !channel.hasReplied)
        await this.within(partingMsMax, () => channel.reply()).catch(() => {})
      throw error
    }
  }

  /** All that comes before the server is ready for what we want of it. */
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

  /** Ends the attempt where `work` takes longer than this; undefined: the deadline alone counts. */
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
    this.channel.giveUp(
      new DialogueError(category, `The server was not ready within ${Math.round(limitMs / 1000)} s.`),
    )
  }

  #timeOut(deadlineMs: number): void {
    const time = `${Math.round(deadlineMs / 100) / 10} s`
    const message = this.channel.isInGreeting
      ? `The timeout is too short: the server began its greeting, but had not finished it after ${time}. ` +
        'Filters such as postscreen make new clients wait. Raise the timeout, or allowlist this client.'
      : `The server did not finish within ${time}.`
    this.channel.giveUp(new DialogueError('deadline', message))
  }

  #failure(error: unknown): unknown {
    const details = { ...this.report, acceptedUnknown: this.acceptedUnknown, cause: error }
    if (error instanceof DialogueError) {
      const { reply, cause } = error
      return new DialogueFailure(error.category, this.#stage, error.message, { ...details, reply, cause })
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
