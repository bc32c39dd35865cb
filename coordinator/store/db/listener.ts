/** The LISTEN connection. It resubscribes after every reconnect. */
import { connect, type DatabaseAddress, type Session, type SqlPool } from './connection.ts'

type Subscription = {
  channel: string
  onPayload: (payload: string) => void
  onListening: (() => void) | undefined
}

export class Listener {
  readonly pool: SqlPool
  readonly #subscriptions = new Set<Subscription>()
  /** Subscriptions that are not yet active on the current connection. */
  readonly #lost = new Set<Subscription>()
  #isRefreshing = false

  constructor(address: DatabaseAddress, session: Omit<Session, 'connectionsMax'>) {
    this.pool = connect(address, {
      ...session,
      connectionsMax: 1,
      listener: {
        onNotification: (channel, payload) => {
          for (const one of this.#subscriptions) if (one.channel === channel) one.onPayload(payload)
        },
        onLost: () => {
          for (const one of this.#subscriptions) this.#lost.add(one)
          void this.refresh()
        },
      },
    })
  }

  /** Returns the function that ends the subscription. */
  async listen(subscription: Subscription): Promise<() => Promise<void>> {
    const end = async () => void this.#subscriptions.delete(subscription)
    this.#subscriptions.add(subscription)
    try {
      await this.#subscribe(subscription)
    } catch (error) {
      await end()
      throw error
    }
    this.#lost.delete(subscription)
    subscription.onListening?.()
    return end
  }

  /**
   * Restores lost subscriptions. If none is lost, it repeats one LISTEN as a keepalive, because a connection
   * that only listens would never detect that it is dead.
   */
  async refresh(): Promise<void> {
    if (this.#isRefreshing) return
    this.#isRefreshing = true
    try {
      const [any] = this.#subscriptions
      if (this.#lost.size === 0 && any !== undefined) await this.#subscribe(any)
      for (const one of this.#lost) {
        await this.#subscribe(one)
        if (this.#lost.delete(one) && this.#subscriptions.has(one)) one.onListening?.()
      }
    } catch {
      // The next refresh retries, and the write check reports an unreachable database.
    } finally {
      this.#isRefreshing = false
    }
  }

  async #subscribe({ channel }: Subscription): Promise<void> {
    await this.pool`listen ${this.pool(channel)}`
  }
}
