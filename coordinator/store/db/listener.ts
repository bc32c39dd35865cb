/** The connection that receives notifications, and subscribes again whenever it was lost. */
import { connect, type DatabaseAddress, type Session, type SqlPool } from './connection.ts'

type Subscription = {
  channel: string
  onPayload: (payload: string) => void
  onListening: (() => void) | undefined
}

export class Listener {
  readonly pool: SqlPool
  readonly #subscriptions = new Set<Subscription>()
  /** Those that the present connection does not serve yet. */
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
   * Restores lost subscriptions. With none lost it repeats one, because a connection that only listens would
   * never notice that it has gone silent.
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
      // The next refresh tries again, and the write check reports a database that is away.
    } finally {
      this.#isRefreshing = false
    }
  }

  async #subscribe({ channel }: Subscription): Promise<void> {
    await this.pool`listen ${this.pool(channel)}`
  }
}
