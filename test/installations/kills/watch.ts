/** The customer of a run and its monitors, made through the API. */
import type { Api } from './api.ts'
import type { Policy, WatchedMonitor } from './history.ts'

const level = {
  name: 'kills',
  vantages: 3,
  quorum: 2,
  period_min_s: 1,
  mode: 'seed',
  channels: ['sms'],
  sms_per_day: 100_000,
}
/** Short times, so that an incident can open, escalate and resolve between two bursts of kills. */
const timing = {
  period_s: 15,
  timeout_s: 8,
  slow_s: 4,
  retest_wait_s: 2,
  hard_confirm_s: 4,
  open_period_s: 10,
}
export const stepWaitsS = [0, 6] as const

/** Each monitor has its own phones, because shared ones would get delayed summaries. */
export const phoneOf = (monitor: number, step: number): string =>
  `+6140001${String(monitor).padStart(3, '0')}${step}`

export class Customer {
  readonly monitors: WatchedMonitor[] = []
  readonly #api: Api
  readonly #webhookUrl: string
  #owned = { customer_id: '' }

  constructor(api: Api, webhookUrl: string) {
    this.#api = api
    this.#webhookUrl = webhookUrl
  }

  async create(): Promise<void> {
    await this.#api.post('/v1/service-levels', level)
    const customer = { name: 'Kills', service_level: level.name }
    this.#owned = { customer_id: (await this.#api.post<{ id: string }>('/v1/customers', customer)).id }
  }

  async watch(name: string, system: string, server: { host: string; port: number }): Promise<WatchedMonitor> {
    const policy = await this.#makePolicy()
    const made = await this.#api.post<{ id: string; detection_bound_s: number }>('/v1/monitors', {
      ...this.#owned,
      ...timing,
      name,
      kind: 'roundtrip',
      target: { address: `scout@${system}.example`, ...server },
      vantages: level.vantages,
      quorum: level.quorum,
      mode: level.mode,
      escalation_policy_id: policy.id,
    })
    const times = { periodMs: timing.period_s * 1000, boundMs: made.detection_bound_s * 1000 }
    const monitor = { id: made.id, name, system, policy, ...times }
    this.monitors.push(monitor)
    return monitor
  }

  /** Two steps and a repeat. */
  async #makePolicy(): Promise<Policy & { id: string }> {
    const steps = []
    for (const [index, after_s] of stepWaitsS.entries()) {
      const webhook = index === 0 ? [{ kind: 'webhook', address: this.#webhookUrl }] : []
      const methods = [{ kind: 'sms', address: phoneOf(this.monitors.length, index) }, ...webhook]
      const contact = { ...this.#owned, name: `Step ${index}`, methods }
      const { id } = await this.#api.post<{ id: string }>('/v1/contacts', contact)
      steps.push({ after_s, contact_ids: [id] })
    }
    return await this.#api.post('/v1/escalation-policies', { ...this.#owned, name: 'Both', steps, repeat: 1 })
  }
}
