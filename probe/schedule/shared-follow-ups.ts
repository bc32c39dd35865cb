/**
 * Shares follow-ups among the monitors of a stuck server. When the queue of a server with thousands of
 * domains is stuck, their follow-ups would double the backlog that it returns to. While it answers nothing,
 * one follow-up stands in for those that are due with it.
 */

/** This many overdue messages without a later reply are a fault of the server, and not of their domains. */
export const silentFrom = 50
/** A stand-in was sent at most this much earlier, so it meets what the follow-up itself would have met. */
export const standsInMs = 2000

/** `send`: the follow-up has only a stand-in so far. */
type Overdue = { dueMs: number; send?: () => void }
type Server = { sentMs: number; overdue: Map<string, Overdue> }

export class SharedFollowUps {
  readonly #servers = new Map<string, Server>()

  /**
   * The follow-up of a test that this server has accepted is due. Returns false if it is to be sent now.
   * Otherwise `send` is called if the server turns out to work before the test ends.
   */
  share(address: string, testId: string, nowMs: number, send: () => void): boolean {
    const server = this.#servers.get(address) ?? { sentMs: nowMs, overdue: new Map<string, Overdue>() }
    this.#servers.set(address, server)
    const isShared = server.overdue.size >= silentFrom && nowMs < server.sentMs + standsInMs
    server.overdue.set(testId, { dueMs: nowMs, ...(isShared && { send }) })
    if (!isShared) server.sentMs = nowMs
    return isShared
  }

  /** `answeredMs`: when the test started, if it got a reply. */
  ended(address: string, testId: string, answeredMs: number | null): void {
    const { overdue } = this.#servers.get(address) ?? {}
    if (overdue === undefined) return
    overdue.delete(testId)
    const overtaken: Overdue[] = []
    for (const [id, one] of overdue) {
      if (answeredMs === null || one.dueMs > answeredMs + standsInMs) break
      overdue.delete(id)
      overtaken.push(one)
    }
    if (overdue.size === 0) this.#servers.delete(address)
    for (const { send } of overtaken) send?.()
  }
}
