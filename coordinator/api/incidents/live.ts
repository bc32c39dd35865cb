/**
 * Pushes changes to dashboards as they happen. An audience is one customer, or all operators.
 *
 *   database NOTIFY ─► batched for 100 ms ─► read once per audience, with its permissions
 *                                              └► every stream of that audience
 *
 * A stream that might miss an event is closed instead, so that its client reconnects and reloads everything.
 */
import { FairShare } from '../../../common/fair-share.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { LiveKind } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Database } from '../../store/db/database.ts'
import type { Whose } from '../../store/db/listing.ts'
import { readAs } from '../../store/db/read-as.ts'

export type { LiveKind }
/** A changed resource. For a result, `monitor_id` is also set. */
export type LiveEvent = { kind: LiveKind; customer_id: string | null; id: string; monitor_id?: string }

/** Reads the events' resources in their API format, limited to those that the audience may see. */
export type LiveReader = (sql: Sql, whose: Whose, events: LiveEvent[]) => Promise<unknown[]>

export type LiveStream = {
  send(event: LiveKind, data: string): void
  end(): void
}

export type LiveHub = {
  /** Returns a function that unsubscribes, or undefined if too many streams are open. */
  join(whose: Whose, stream: LiveStream): (() => void) | undefined
  close(): Promise<void>
}

/** Long enough to collect the changes that one batch of results causes for a monitor. */
const gatherMs = 100
/** Results beyond this limit are dropped, because charts load them anyway. */
const pendingResultsMax = 500
/** Other events must not be dropped, so the streams are closed beyond this limit. */
export const pendingMax = 2_000
/** The limit for all customers together. Operators have a separate limit of the same size. */
export const streamsMax = 500

const kinds: readonly LiveKind[] = [
  'result',
  'monitor',
  'incident',
  'page',
  'probe',
  'finding',
  'server_finding',
  'installation_warning',
]

type Audience = {
  whose: Whose
  streams: Set<LiveStream>
  pending: Map<string, LiveEvent>
  /** Set while a flush is scheduled or running. */
  cancelFlush: (() => void) | undefined
}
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
      for (const event of readEvents(payload)) {
        audiences.gather(event)
        // A new result may change the monitor's `verdicts`.
        const { kind, monitor_id, customer_id } = event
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
  /** Each open stream is represented by the function that closes it. */
  readonly #slots = { operators: new FairShare<() => void>(), customers: new FairShare<() => void>() }
  #closed = false

  constructor(context: LiveContext, readers: Record<LiveKind, LiveReader>) {
    this.#context = context
    this.#readers = readers
  }

  join(whose: Whose, stream: LiveStream): (() => void) | undefined {
    if (this.#closed) return undefined
    const slots = this.#slots[whose === null ? 'operators' : 'customers']
    const holder = whose ?? ''
    if (slots.size >= streamsMax) {
      const evictOther = slots.displacedBy(holder)
      if (evictOther === undefined) return undefined
      evictOther()
    }
    const audience = this.#audiences.get(whose) ?? {
      whose,
      streams: new Set(),
      pending: new Map(),
      cancelFlush: undefined,
    }
    this.#audiences.set(whose, audience)
    const leave = () => {
      if (!audience.streams.delete(stream)) return
      slots.delete(holder, evict)
      if (audience.streams.size > 0) return
      audience.pending.clear()
      audience.cancelFlush?.()
      this.#audiences.delete(whose)
    }
    const evict = () => {
      leave()
      stream.end()
    }
    audience.streams.add(stream)
    slots.add(holder, evict)
    return leave
  }

  gather(
    event: LiveEvent,
    when: 'always' | 'if there is room' = event.kind === 'result' ? 'if there is room' : 'always',
  ): void {
    const key = `${event.kind} ${event.id}`
    const full = when === 'always' ? pendingMax : pendingResultsMax
    for (const audience of this.#audiences.values()) {
      if (!concerns(audience.whose, event)) continue
      if (audience.pending.size < full || audience.pending.has(key)) audience.pending.set(key, event)
      else if (when === 'always') end(audience)
      this.#planFlush(audience)
    }
  }

  endAll(): void {
    for (const audience of [...this.#audiences.values()]) end(audience)
  }

  close(): void {
    this.#closed = true
    for (const audience of this.#audiences.values()) audience.cancelFlush?.()
    this.endAll()
  }

  /** One flush at a time for each audience, so that no stream gets an older state after a newer one. */
  #planFlush(audience: Audience): void {
    if (this.#closed || audience.pending.size === 0) return
    audience.cancelFlush ??= this.#context.runtime.setTimer(gatherMs, async () => {
      await this.#flush(audience)
      audience.cancelFlush = undefined
      this.#planFlush(audience)
    })
  }

  async #flush(audience: Audience): Promise<void> {
    const { database, logger } = this.#context
    const byKind = Map.groupBy(audience.pending.values(), (event) => event.kind)
    audience.pending.clear()
    try {
      for (const [kind, events] of byKind) {
        const resources = await readAs(database, audience.whose, (sql) =>
          this.#readers[kind](sql, audience.whose, events),
        )
        for (const data of resources.map((resource) => JSON.stringify(resource)))
          for (const stream of [...audience.streams]) stream.send(kind, data)
      }
    } catch (error) {
      logger.warn({ err: error }, 'could not read live changes; closing the event streams')
      end(audience)
    }
  }
}

function end(audience: Audience): void {
  audience.pending.clear()
  for (const stream of [...audience.streams]) stream.end()
}

/** Probes have no customer, so only operators receive their events. */
const concerns = (whose: Whose, event: LiveEvent): boolean => whose === null || event.customer_id === whose

type Payload = Partial<Omit<LiveEvent, 'kind'>> & {
  kind?: string
  results?: { id: string; monitor_id: string }[]
}

/** A payload identifies one resource, or many results of one customer. Unknown kinds are ignored. */
function readEvents(payload: string): LiveEvent[] {
  try {
    const {
      kind: payloadKind,
      customer_id = null,
      id,
      monitor_id,
      results = [],
    } = JSON.parse(payload) as Payload
    if (payloadKind === 'results')
      return results.map((result) => ({ ...result, kind: 'result', customer_id }))
    const kind = kinds.find((each) => each === payloadKind)
    if (kind === undefined || typeof id !== 'string') return []
    return [{ kind, customer_id, id, ...(monitor_id === undefined ? {} : { monitor_id }) }]
  } catch {
    return []
  }
}
