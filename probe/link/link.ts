/**
 * The probe's side of the link. Keeps one session open to one of the coordinators, and reconnects whenever it
 * ends.
 *
 *   plan ─► dial ─► session (session.ts) ─► open: exchange frames ─► end ─► plan …
 */

import { type ErrorCode, errorMessage, isMailscoutError, type MailscoutError } from '../../common/errors.ts'
import type { Proxies } from '../../common/http/proxies.ts'
import type { Logger } from '../../common/log.ts'
import { type Runtime, randomFraction } from '../../common/runtime.ts'
import { type ProbeFrame, readCoordinatorFrame, wireVersion, writeFrame } from '../../common/wire/frames.ts'
import { storageProblemOf } from '../storage-check.ts'
import type { Admit } from './addresses/policy.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import { adviceFor, isClockFault, type LinkEnd, type LinkState } from './ends.ts'
import type { Identity } from './identity.ts'
import { type Attempts, afterEnd, firstAttempt, isRefusal, planAttempt } from './reconnect.ts'
import {
  codeNamed,
  type Delivery,
  greet,
  type SessionState,
  type SessionTransition,
  step,
} from './session.ts'
import { type Closing, dial, type Socket } from './socket.ts'

/** The timeout from starting to connect until the `welcome` frame. */
const handshakeMsMax = 15_000
const storageRetryMs = 5000

export type LinkHandlers = {
  /** A session has opened, and its `welcome` frame follows. */
  opened(): void
  closed(): void
  /** One frame of an open session. If this throws a coded error, the coordinator is sent an error frame. */
  frame(frame: Delivery): Promise<void>
  canStore(): boolean
}

/** `prefersFirst`: the others are only a fallback, so each session is followed by an attempt at the first. */
export type LinkAddresses = { links: readonly string[]; prefersFirst: boolean }

export type LinkOptions = {
  runtime: Runtime
  addresses: LinkAddresses
  admit: Admit
  proxies: Proxies
  identity: Identity
  keys: CoordinatorKeys
  version: string
  logger: Logger
  handlers: LinkHandlers
}

type Session = {
  address: string
  socket: Socket
  state: SessionState
  openedMs: number | undefined
  end: ErrorCode
  /** The coordinator has ended the handshake with an error frame. */
  isRefused: boolean
}

export class Link {
  readonly #options: LinkOptions
  #addresses: LinkAddresses
  #attempts: Attempts
  #session: Session | undefined
  /** Cancels the timer of the next attempt, or the timeout of the current handshake. */
  #cancelTimer = (): void => {}
  /** The frames that are being handled. One may outlast its session. */
  readonly #receiving = new Set<Promise<void>>()
  #cancelCatchUp: (() => void) | undefined
  #stopped = false
  #trouble: string | undefined
  /** By coordinator, on the monotonic clock. */
  readonly #ends = new Map<string, LinkEnd & { atMs: number }>()

  constructor(options: LinkOptions) {
    this.#options = options
    this.#addresses = options.addresses
    this.#attempts = firstAttempt(options.addresses.links.length)
  }

  start(): void {
    this.#plan()
  }

  /** Returns false, without sending, if no session is open. */
  send(frame: ProbeFrame): boolean {
    if (this.#session?.openedMs === undefined) return false
    this.#session.socket.send(writeFrame(frame))
    return true
  }

  isOpen(): boolean {
    return this.#session?.openedMs !== undefined
  }

  /** The address of the open session. */
  openAt(): string | undefined {
    return this.isOpen() ? this.#session?.address : undefined
  }

  /** From the next attempt on. */
  useAddresses(addresses: LinkAddresses): void {
    if (addresses.links.join() !== this.#addresses.links.join())
      this.#attempts = firstAttempt(addresses.links.length)
    this.#addresses = addresses
  }

  /** A local problem that prevents any session until the operator fixes it, if one is known. */
  trouble(): string | undefined {
    return this.#trouble
  }

  state(): LinkState {
    const nowMs = this.#options.runtime.monotonicMs()
    return {
      open: this.#session?.openedMs === undefined ? null : withoutLogin(this.#session.address),
      ends: [...this.#ends.values()].map(({ atMs, ...end }) => ({ ...end, agoMs: nowMs - atMs })),
    }
  }

  /** Ends the session and reconnects. */
  restart(why: string): void {
    this.#session?.socket.close(why)
  }

  /** Ends the session without reconnecting. No handler runs after this has resolved. */
  async stop(): Promise<void> {
    this.#stopped = true
    this.#cancelTimer()
    this.#cancelCatchUp?.()
    this.#session?.socket.close('the probe is stopping')
    await Promise.allSettled(this.#receiving)
  }

  #plan(): void {
    const { runtime } = this.#options
    const { attempts, delayMs } = planAttempt(this.#attempts, runtime.monotonicMs(), randomFraction(runtime))
    this.#attempts = attempts
    this.#cancelTimer = runtime.setTimer(delayMs, () => this.#connect())
  }

  #connect(): void {
    const { runtime, identity, version } = this.#options
    const address = this.#addresses.links[this.#attempts.next] ?? ''
    const socket = dial(address, this.#options, {
      opened: () => this.#apply(session, greet(identity, freshNonce(runtime), version, runtime.bootId)),
      frame: (text) => this.#receive(session, text),
      closed: (why, more) => this.#ended(session, why, more),
    })
    const session: Session = {
      address,
      socket,
      state: { phase: 'greeting', nonce: '' },
      openedMs: undefined,
      end: 'LINK_LOST',
      isRefused: false,
    }
    this.#session = session
    this.#cancelTimer = runtime.setTimer(handshakeMsMax, () =>
      socket.close('the coordinator did not complete its greeting in time'),
    )
  }

  async #receive(session: Session, text: string): Promise<void> {
    const handled = this.#handle(session, text)
    this.#receiving.add(handled)
    try {
      await handled
    } catch (error) {
      if (isMailscoutError(error)) this.#refuse(session, error)
      else this.#surviveDisk(error)
    } finally {
      this.#receiving.delete(handled)
    }
  }

  /** The session stays open, so that the coordinator hears of the disk. Throws any other error. */
  #surviveDisk(error: unknown): void {
    if (storageProblemOf(error) === undefined) throw error
    if (this.#cancelCatchUp !== undefined || this.#stopped) return
    this.#options.logger.error(`what the coordinator sends cannot be stored: ${errorMessage(error)}`)
    this.#planCatchUp()
  }

  /** A new session repeats all that was not stored: certificates, assignments, jobs and acknowledgements. */
  #planCatchUp(): void {
    const { runtime, handlers } = this.#options
    this.#cancelCatchUp = runtime.setTimer(storageRetryMs, () => {
      if (!handlers.canStore()) return this.#planCatchUp()
      this.#cancelCatchUp = undefined
      this.restart('the disk can be written again')
    })
  }

  async #handle(session: Session, text: string): Promise<void> {
    const { identity, keys, runtime, handlers } = this.#options
    const frame = readCoordinatorFrame(text)
    if (frame.type === 'error' && session.state.phase !== 'open') {
      session.end = codeNamed(frame.code)
      session.isRefused = true
      session.socket.close(`${frame.code}: ${frame.detail.replace(/\.$/, '')}`)
      return
    }
    // Remember the code, because the close that may follow carries no reason of its own.
    session.end = frame.type === 'error' && endsSession(frame.code) ? codeNamed(frame.code) : 'LINK_LOST'
    const next = await step(session.state, frame, identity, runtime.wallMs())
    if (next.coordinatorCertificate !== undefined)
      await keys
        .admit(next.coordinatorCertificate, runtime.wallMs())
        .catch((error: unknown) => this.#surviveDisk(error))
    if (this.#session !== session) return
    this.#apply(session, next)
    if (next.deliver !== undefined) await handlers.frame(next.deliver)
  }

  #apply(session: Session, next: SessionTransition): void {
    const { runtime, logger, handlers } = this.#options
    session.state = next.state
    if (next.send !== undefined) session.socket.send(writeFrame(next.send))
    if (next.deliver?.type !== 'welcome') return
    this.#cancelTimer()
    session.openedMs = runtime.monotonicMs()
    this.#trouble = undefined
    this.#ends.clear()
    logger.info({ coordinator: session.address }, 'session open: the coordinator is authenticated')
    handlers.opened()
  }

  /** In an open session, an error rejects only the frame. In the handshake, it rejects the coordinator. */
  #refuse(session: Session, error: MailscoutError): void {
    const { logger } = this.#options
    const { code, message } = error
    logger.warn({ coordinator: session.address, code }, `rejected a frame from the coordinator: ${message}`)
    if (this.#session !== session) return
    session.socket.send(writeFrame({ v: wireVersion, type: 'error', code, detail: message.slice(0, 1000) }))
    if (session.state.phase === 'open') return
    session.end = code
    session.socket.close(message)
  }

  #ended(session: Session, why: string, closing: Closing): void {
    if (this.#session !== session) return
    const { runtime, logger, handlers } = this.#options
    const code = closing.superseded ? 'SESSION_SUPERSEDED' : session.end
    this.#session = undefined
    this.#cancelTimer()
    const nowMs = runtime.monotonicMs()
    const openForMs = session.openedMs === undefined ? 0 : nowMs - session.openedMs
    const { links, prefersFirst } = this.#addresses
    const index = links.indexOf(session.address)
    // The list may have changed during the session.
    if (index >= 0) this.#attempts = afterEnd({ ...this.#attempts, next: index }, { code, openForMs }, nowMs)
    if (prefersFirst && session.openedMs !== undefined) this.#attempts = { ...this.#attempts, next: 0 }
    if (session.openedMs !== undefined) handlers.closed()
    if (this.#stopped) return
    this.#plan()
    const clockDiffers = session.openedMs === undefined && isClockFault(code)
    const { address: coordinator, isRefused } = session
    const advice = closing.advice ?? adviceFor(code, isRefused)
    const said = advice === undefined ? why : `${why}. ${advice}`
    if (clockDiffers) this.#trouble = said
    this.#ends.set(coordinator, {
      coordinator: withoutLogin(coordinator),
      why,
      isRefused,
      advice,
      atMs: nowMs,
    })
    const facts = { coordinator, code, failures: this.#attempts.failures }
    const text = `no session with this coordinator: ${said}${isRefusal(code) ? '' : '; reconnecting'}`
    logger[clockDiffers || isRefusal(code) ? 'error' : 'warn'](facts, text)
  }
}

export const freshNonce = (runtime: Pick<Runtime, 'randomBytes'>): string =>
  Buffer.from(runtime.randomBytes(24)).toString('base64url')

/** The errors that a coordinator sends before closing an open session. Any other concerns only one frame. */
const endsSession = (code: string): boolean =>
  ['SESSION_SUPERSEDED', 'PROBE_UNKNOWN', 'VERSION_UNSUPPORTED'].includes(code)

/** Every user of the host can ask for the link's state. */
const withoutLogin = (url: string): string => url.replace(/\/\/[^/]*@/, '//')
