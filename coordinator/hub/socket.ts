/**
 * One connection to a probe. Reads its frames in order and rejects bad ones. There may be thousands of
 * connections, so they have no closures or timers of their own.
 */

import type { Writable } from 'node:stream'
import { type RawData, WebSocket } from 'ws'
import { errorMessage, isMailscoutError } from '../../common/errors.ts'
import { KeyedLimiter } from '../../common/keyed-limiter.ts'
import { type CoordinatorFrame, readProbeFrame, wireVersion, writeFrame } from '../../common/wire/frames.ts'
import { noteDisplaced } from '../store/fleet/impairments.ts'
import { sendManifest } from './assignments.ts'
import { closeCodes } from './close-codes.ts'
import type { LinkContext, Session } from './context.ts'
import type { Challenged } from './handshake.ts'
import { explainRefusal } from './refusals.ts'
import { type Connection, receive } from './session.ts'

/**
 * Frames that may be queued while one is handled. Beyond that, an authenticated connection is paused, and any
 * other is closed.
 */
const framesQueuedMax = 200
const frames = new KeyedLimiter<ProbeSocket>({ runningPerKeyMax: 1 })

/** The open connections. `sessions` is keyed by probe id, and `unauthenticated` are not yet authenticated. */
export type Open = {
  context: LinkContext
  all: Set<ProbeSocket>
  sessions: Map<string, Session>
  unauthenticated: Set<ProbeSocket>
}

export class ProbeSocket extends WebSocket implements Connection {
  address: string | null = null
  host: string | null = null
  challenged: Challenged | null = null
  session: Session | null = null
  /** Monotonic times, for heartbeat.ts. */
  lastReceivedMs = 0
  beatMs = 0
  /** By the wall clock, like the expiry of what they concern. */
  openedWallMs = 0
  renewedWallMs = 0
  #open!: Open
  #stream!: Writable
  #waiting = 0

  serve(open: Open, stream: Writable, { address, host }: Pick<Connection, 'address' | 'host'>): void {
    this.#stream = stream
    this.address = address
    this.host = host
    this.#open = open
    open.all.add(this)
    open.unauthenticated.add(this)
    this.#noteActivity()
    this.beatMs = this.lastReceivedMs
    this.openedWallMs = open.context.runtime.wallMs()
    this.renewedWallMs = this.openedWallMs
  }

  /** Overriding `emit` saves four listeners on each socket. */
  override emit(event: string | symbol, ...values: unknown[]): boolean {
    if (event === 'message') this.#read(values[0] as RawData, values[1] === true)
    if (event === 'pong') this.#noteActivity()
    if (event === 'close' && values[0] === closeCodes.superseded) this.#noteDisplaced()
    if (event === 'close') this.#leave()
    if (event !== 'error') return super.emit(event, ...values)
    this.#open.context.logger.debug({ reason: errorMessage(values[0]) }, 'probe link')
    return true
  }

  sendFrame(frame: CoordinatorFrame): void {
    if (this.readyState !== this.OPEN) return
    // In an outage, hundreds of jobs follow one another, and each would take a system call.
    if (frame.type === 'job' && this.#stream.writableCorked === 0) {
      this.#stream.cork()
      process.nextTick(() => this.#stream.uncork())
    }
    this.send(writeFrame(frame))
  }

  /** A probe has only one session, so a new one closes the previous one. */
  opened(session: Session): void {
    if (this.readyState === this.CLOSED) return
    const { context, sessions, unauthenticated } = this.#open
    unauthenticated.delete(this)
    sessions.get(session.probe.id)?.socket.close(closeCodes.superseded, 'a newer session has taken over')
    sessions.set(session.probe.id, session)
    context.logger.info({ probe: session.probe.id, name: session.probe.name }, 'probe connected')
    // Outside the frame queue, because signing many assignments takes longer than a batch may wait for its
    // acknowledgement.
    sendManifest(context, session).catch((error: unknown) => this.#refuse(error))
  }

  #noteActivity(): void {
    this.lastReceivedMs = this.#open.context.runtime.monotonicMs()
  }

  /**
   * Only a running process that still uses this session echoes our close code (RFC 6455 §5.5.1), so the newer
   * session is another's. A boot id could not show that, because a cloned machine may have the same.
   */
  #noteDisplaced(): void {
    if (this.session === null) return
    const { database, logger } = this.#open.context
    const { id, name } = this.session.probe
    logger.warn({ probe: id, name }, 'another process has connected as this probe')
    noteDisplaced(database.system, id).catch((error: unknown) =>
      logger.error({ err: error }, `probe link: ${errorMessage(error)}`),
    )
  }

  #leave(): void {
    const { context, all, sessions, unauthenticated } = this.#open
    const probe = this.session?.probe
    this.session?.cancelNextTurn?.()
    all.delete(this)
    unauthenticated.delete(this)
    if (probe === undefined || sessions.get(probe.id)?.socket !== this) return
    sessions.delete(probe.id)
    context.logger.info({ probe: probe.id, name: probe.name }, 'probe disconnected')
  }

  /** Handles frames one at a time, so that no acknowledgement overtakes what it acknowledges. */
  #read(data: RawData, isBinary: boolean): void {
    this.#noteActivity()
    const isFull = ++this.#waiting > framesQueuedMax
    if (isBinary || (isFull && this.session === null)) {
      this.close(closeCodes.policy, isBinary ? 'frames must be text' : 'too many frames')
      return
    }
    if (isFull) this.pause()
    // Skip the queued frames of an unauthenticated connection that has been closed.
    const shouldHandle = () => this.session !== null || this.readyState === this.OPEN
    void frames.run(this, async () => {
      try {
        if (shouldHandle()) await receive(this.#open.context, this, readProbeFrame(data.toString()))
      } catch (error) {
        const { context } = this.#open
        this.#refuse(
          this.session === null ? await explainRefusal(context, this, data.toString(), error) : error,
        )
      }
      if (--this.#waiting < framesQueuedMax / 2 && this.isPaused) this.resume()
    })
  }

  #refuse(error: unknown): void {
    const known = isMailscoutError(error)
    const code = known ? error.code : 'INTERNAL'
    this.#open.context.logger.warn(
      { probe: this.session?.probe.id, code, ...(known ? {} : { err: error }) },
      `a frame was rejected: ${errorMessage(error)}`,
    )
    const detail = known ? error.message.slice(0, 1000) : 'The coordinator failed; send it again'
    this.sendFrame({ v: wireVersion, type: 'error', code, detail })
    // An open session survives a bad frame. After an internal error it is closed, and the probe resends over
    // a new one. A connection that fails to authenticate is closed at once.
    if (this.session === null || !known)
      this.close(known ? closeCodes.policy : closeCodes.internalError, code)
  }
}
