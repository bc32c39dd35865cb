/**
 * Client-side deadlines for one pool. The server's `statement_timeout` is no help when packets are dropped:
 * its error never arrives, and TCP takes a quarter of an hour to give up.
 */

/** A statement or transaction that awaits a response. The queries of postgres.js have this shape. */
export type Request = {
  /** False while it queues behind others, which says nothing about its connection. */
  readonly active: boolean
  reject(error: Error): void
}

export type Wait = { waitedMs: number; statementMsMax: number }

/** A commit or a wait for locks may take this long, regardless of the statement timeout. */
const deadlineMsMin = 25_000
/** Lets the server's own timeout fire first, which keeps the connection usable. */
const marginMs = 2_000

const isOverdue = ({ waitedMs, statementMsMax }: Wait): boolean =>
  statementMsMax > 0 && waitedMs >= Math.max(statementMsMax, deadlineMsMin) + marginMs

export class Deadlines {
  readonly #waits = new Map<Request, Wait>()
  /** The `statement_timeout` of the pool's sessions; 0: none. */
  statementMsMax: number

  constructor(statementMsMax: number) {
    this.statementMsMax = statementMsMax
  }

  add(request: Request): Wait {
    const wait = { waitedMs: 0, statementMsMax: this.statementMsMax }
    this.#waits.set(request, wait)
    return wait
  }

  remove(request: Request): void {
    this.#waits.delete(request)
  }

  /**
   * Returns whether a request is overdue. Time is accumulated rather than read from a clock, so that a
   * process that was suspended does not time out healthy connections.
   */
  advance(elapsedMs: number): boolean {
    for (const [request, wait] of this.#waits) if (request.active) wait.waitedMs += elapsedMs
    return this.#waits.values().some(isOverdue)
  }

  rejectAll(error: Error): void {
    for (const request of this.#waits.keys()) request.reject(error)
    this.#waits.clear()
  }
}

export type Query = Promise<unknown> &
  Request & { handler(query: Query): void; resolve(answer: unknown): void }

/**
 * Calls `onSent` when a postgres.js query is sent, with a promise of its outcome. Calling the query's own
 * `then` would send it, and many queries are only fragments of others. Non-query values are returned
 * unchanged.
 */
export function whenSent<T>(value: T, onSent: (query: Query, outcome: Promise<unknown>) => void): T {
  if (!(value instanceof Promise)) return value
  const query = value as unknown as Query
  const send = query.handler
  query.handler = () => {
    onSent(query, Promise.prototype.then.call(query))
    send(query)
  }
  return value
}

/** Makes a postgres.js query fail instead of being sent. Other values are returned unchanged. */
export function neverSent<T>(value: T, error: Error): T {
  if (value instanceof Promise) (value as unknown as Query).handler = (query) => query.reject(error)
  return value
}
