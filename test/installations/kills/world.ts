/**
 * Background activity while failures are injected: mail breaks and recovers, and people acknowledge
 * incidents.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { Random } from '../../sim/random.ts'
import type { Interval } from './history.ts'
import type { Installation } from './installation.ts'
import { drawOutage, longOutage, type Outage } from './plan.ts'

export type WorldOptions = {
  random: Random
  /** The first mail system has a long outage. */
  hasLongOutage: boolean
  /** Injects the failures. The run ends when it returns. */
  strike: (world: World) => Promise<void>
}

const acknowledgeEveryMs = 4_000

export class World {
  readonly outages = new Map<string, Interval[]>()
  readonly installation: Installation
  readonly #options: WorldOptions
  readonly #over = new AbortController()

  constructor(installation: Installation, options: WorldOptions) {
    this.installation = installation
    this.#options = options
  }

  async play(): Promise<void> {
    const breakable = [...this.installation.mailSystems.keys()].filter((name) => name.startsWith('broken'))
    const ended = await Promise.allSettled([
      this.#acknowledgeSome(),
      ...breakable.map((name, index) => this.#breakAndMend(name, index)),
      this.#options.strike(this).finally(() => this.#over.abort()),
    ])
    const failed = ended.find(({ status }) => status === 'rejected')
    if (failed?.status === 'rejected') throw failed.reason
  }

  /** Returns a function that restores the mail system. */
  async breakMail(name: string, how: Outage['how']): Promise<() => Promise<void>> {
    const part = this.installation.mailSystems.get(name)
    if (part === undefined) throw new Error(`there is no mail system ${name}`)
    const outage = { fromMs: Date.now(), toMs: Number.POSITIVE_INFINITY }
    this.outages.set(name, [...(this.outages.get(name) ?? []), outage])
    if (how === 'freeze') part.freeze()
    else await part.kill()
    return async () => {
      if (how === 'freeze') part.thaw()
      else part.start()
      await part.mustBeReady()
      outage.toMs = Date.now()
    }
  }

  async #breakAndMend(name: string, index: number): Promise<void> {
    const random = this.#options.random.stream(name)
    let next = index === 0 && this.#options.hasLongOutage ? longOutage : drawOutage(random)
    for (; await this.#wait(next.afterMs); next = drawOutage(random)) {
      const mend = await this.breakMail(name, next.how)
      await this.#wait(next.lastsMs)
      await mend()
    }
  }

  /** Now and then somebody acknowledges an incident, which ends its escalation. */
  async #acknowledgeSome(): Promise<void> {
    const random = this.#options.random.stream('acknowledge')
    const { api, monitors } = this.installation
    // Skip monitors that `strike` adds, because it needs their whole escalation.
    const ours = new Set(monitors.map(({ id }) => id))
    const looked = new Set<string>()
    while (await this.#wait(acknowledgeEveryMs)) {
      const open = await api
        .all<{ id: string; monitor_id: string }>('/v1/incidents?open=true')
        .catch(() => [])
      for (const { id } of open.filter((one) => ours.has(one.monitor_id) && !looked.has(one.id))) {
        looked.add(id)
        if (random.chance(0.2)) await api.post(`/v1/incidents/${id}/acknowledge`, {}).catch(() => {})
      }
    }
  }

  /** False if the run is over. */
  async #wait(delayMs: number): Promise<boolean> {
    await pause(delayMs, undefined, { signal: this.#over.signal }).catch(() => {})
    return !this.#over.signal.aborted
  }
}
