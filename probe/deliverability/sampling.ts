/** Selects the replies to authenticate: the first after a request, and any whose sender has changed. Pure. */
import { hourMs } from '../../common/durations.ts'

/** Large providers use a different address for nearly every message. */
const changesPerHourMax = 4
/** Five times the monitors that a probe is sized for. Then the least recently used entry is evicted. */
const entriesMax = 50_000

export type SeenReply = {
  monitorId: string
  customerId: string
  domain: string
  /** Equal for replies from the same address with the same selectors. */
  sender: string
}

type Monitor = { sender: string; request: number; changesMs: number[] }

export class Sampling {
  /** By customer and domain, the number of the newest request. */
  readonly #requests = new Map<string, number>()
  readonly #monitors = new Map<string, Monitor>()
  #count = 0

  request(customerId: string, domain: string): void {
    this.#count += 1
    remember(this.#requests, `${customerId} ${domain.toLowerCase()}`, this.#count)
  }

  /** Whether to authenticate this reply. `nowMs` is monotonic. */
  shouldSample({ monitorId, customerId, domain, sender }: SeenReply, nowMs: number): boolean {
    const monitor = this.#monitors.get(monitorId) ?? { sender, request: 0, changesMs: [] }
    remember(this.#monitors, monitorId, monitor)
    const request = this.#requests.get(`${customerId} ${domain}`) ?? 0
    if (request <= monitor.request) {
      if (sender === monitor.sender) return false
      monitor.changesMs = monitor.changesMs.filter((atMs) => nowMs - atMs < hourMs)
      // Keep the old sender, so that a lasting change is still sampled later.
      if (monitor.changesMs.length >= changesPerHourMax) return false
      monitor.changesMs.push(nowMs)
    }
    monitor.sender = sender
    monitor.request = request
    return true
  }
}

function remember<T>(entries: Map<string, T>, key: string, value: T): void {
  entries.delete(key)
  entries.set(key, value)
  if (entries.size > entriesMax) entries.delete(entries.keys().next().value ?? '')
}
