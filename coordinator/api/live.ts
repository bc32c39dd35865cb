/**
 * Tells dashboards of changes as they happen.
 *
 *   notification ─► gathered for 100 ms ─► read once per audience, with its rights
 *                                            └► every stream of that audience
 *
 * A stream that might miss something is ended instead: its reader connects again and loads everything.
 */
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { LiveKind } from '../store/announce.ts'
import type { Sql } from '../store/connection.ts'
import type { Database } from '../store/database.ts'
import type { Whose } from '../store/listing.ts'
import { readAs } from './read-as.ts'

export type { LiveKind }
/** One thing that has changed. A result also names its monitor. */
export type Notice = { kind: LiveKind; customer_id: string | null; id: string; monitor_id?: string }

/** Reads the named resources as the API shows them, as far as the audience may see them. */
export type LiveReader = (sql: Sql, whose: Whose, notices: Notice[]) => Promise<unknown[]>

export type LiveStream = {
  send(event: LiveKind, data: string): void
  end(): void
}

export type LiveHub = {
  /** Returns how to leave again; undefined: too many streams are open. */
  join(whose: Whose, stream: LiveStream): (() => void) | undefined
  close(): Promise<void>
}

/** Long enough to gather what one batch of results tells of one monitor. */
const gatherMs = 100
/** Results beyond this are left out: charts load them anyway. */
const pendingResultsMax = 500
/** Nothing else may be left out: beyond this the streams are ended. */
const pendingMax = 2_000
const streamsMax = 500

const kinds: readonly LiveKind[] = ['result', 'monitor', 'incident', 'page', 'probe']

type Audience = { whose: Whose; streams: Set<LiveStream>; pending: Map<string, Notice> }
type LiveContext = { database: Database; runtime: Runtime; logger: Logger }

export async function startLive(
  context: LiveContext,
  readers: Record<LiveKind, LiveReader>,
): Promise<LiveHub> {
  const audiences = new Audiences(context, readers)
  let listening = false
  const unlisten = await context.database.listen(
    'live',
    (payload) => {
      for (const notice of readNotices(payload)) {
        audiences.gather(notice)
        // A new result may change its vantage's verdict, which the monitor shows.
        const { kind, monitor_id, customer_id } = notice
        if (kind === 'result' && monitor_id !== undefined)
          audiences.gather({ kind: 'monitor', id: monitor_id, customer_id }, 'if there is room')
      }
    },
    () => {
      // Notifications sent while the connection was down are lost.
      if (listening) audiences.endAll()
      listening = true
    },
  )
  return {
    join: (whose, stream) => audiences.join(whose, stream),
    async close() {
      audiences.close()
      await unlisten()
    },
  }
}

class Audiences {
  readonly #context: LiveContext
  readonly #readers: Record<LiveKind, LiveReader>
  readonly #audiences = new Map<Whose, Audience>()
  #streamCount = 0
  #cancelFlush: (() => void) | undefined
  #closed = false

  constructor(context: LiveContext, readers: Record<LiveKind, LiveReader>) {
    this.#context = context
    this.#readers = readers
  }

  join(whose: Whose, stream: LiveStream): (() => void) | undefined {
    if (this.#closed || this.#streamCount >= streamsMax) return undefined
    const audience = this.#audiences.get(whose) ?? { whose, streams: new Set(), pending: new Map() }
    this.#audiences.set(whose, audience)
    audience.streams.add(stream)
    this.#streamCount += 1
    return () => {
      if (!audience.streams.delete(stream)) return
      this.#streamCount -= 1
      if (audience.streams.size === 0 && this.#audiences.get(whose) === audience)
        this.#audiences.delete(whose)
    }
  }

  gather(
    notice: Notice,
    when: 'always' | 'if there is room' = notice.kind === 'result' ? 'if there is room' : 'always',
  ): void {
    const key = `${notice.kind} ${notice.id}`
    const full = when === 'always' ? pendingMax : pendingResultsMax
    for (const audience of this.#audiences.values()) {
      if (!concerns(audience.whose, notice)) continue
      if (audience.pending.size < full || audience.pending.has(key)) audience.pending.set(key, notice)
      else if (when === 'always') end(audience)
    }
    if (this.#hasPending()) this.#cancelFlush ??= this.#flushLater()
  }

  endAll(): void {
    for (const audience of [...this.#audiences.values()]) end(audience)
  }

  close(): void {
    this.#closed = true
    this.#cancelFlush?.()
    this.endAll()
  }

  #hasPending = (): boolean => [...this.#audiences.values()].some((audience) => audience.pending.size > 0)

  #flushLater = (): (() => void) => this.#context.runtime.setTimer(gatherMs, () => void this.#flush())

  /** One flush at a time, so that no stream gets an older state of a resource after a newer one. */
  async #flush(): Promise<void> {
    await Promise.all([...this.#audiences.values()].map((audience) => this.#tell(audience)))
    this.#cancelFlush = !this.#closed && this.#hasPending() ? this.#flushLater() : undefined
  }

  async #tell(audience: Audience): Promise<void> {
    const { database, logger } = this.#context
    const byKind = Map.groupBy(audience.pending.values(), (notice) => notice.kind)
    audience.pending.clear()
    try {
      for (const [kind, notices] of byKind) {
        const resources = await readAs(database, audience.whose, (sql) =>
          this.#readers[kind](sql, audience.whose, notices),
        )
        for (const data of resources.map((resource) => JSON.stringify(resource)))
          for (const stream of [...audience.streams]) stream.send(kind, data)
      }
    } catch (error) {
      logger.warn({ err: error }, 'live changes could not be read; the streams are ended')
      end(audience)
    }
  }
}

function end(audience: Audience): void {
  audience.pending.clear()
  for (const stream of [...audience.streams]) stream.end()
}

/** Probes have no customer, so only operators hear of them. */
const concerns = (whose: Whose, notice: Notice): boolean => whose === null || notice.customer_id === whose

type Told = Partial<Omit<Notice, 'kind'>> & { kind?: string; results?: { id: string; monitor_id: string }[] }

/** A payload names one thing, or many results of one customer. Kinds unknown here are ignored. */
function readNotices(payload: string): Notice[] {
  try {
    const { kind: told, customer_id = null, id, monitor_id, results = [] } = JSON.parse(payload) as Told
    if (told === 'results') return results.map((result) => ({ ...result, kind: 'result', customer_id }))
    const kind = kinds.find((each) => each === told)
    if (kind === undefined || typeof id !== 'string') return []
    return [{ kind, customer_id, id, ...(monitor_id === undefined ? {} : { monitor_id }) }]
  } catch {
    return []
  }
}
