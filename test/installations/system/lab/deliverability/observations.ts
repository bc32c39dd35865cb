/** Triggers domain checks, and waits until the API shows what the locations have observed. */
import { until } from '../until.ts'
import type { Installation } from './installation.ts'

type Check = {
  check: string
  subject: string
  detail: string
  locations: { region: string; status: string; detail: string; checked_at: string }[]
}
export type DomainView = { id: string; checks: Check[]; monitors: { checks: Check[] }[] }

const withinMs = 60_000
/** A reply is authenticated only if it is the first after a check, so a location may have to be asked again. */
const askAgainMs = 6000

export class Observations {
  readonly #mailscout: Installation
  readonly #regions: readonly string[]
  readonly #ids = new Map<string, string>()

  constructor(mailscout: Installation, regions: readonly string[]) {
    this.#mailscout = mailscout
    this.#regions = regions
  }

  async view(domain: string): Promise<DomainView> {
    const { api } = this.#mailscout
    if (!this.#ids.has(domain))
      for (const { name, id } of await api.list<{ name: string; id: string }>('/v1/domains?limit=100'))
        this.#ids.set(name, id)
    return await api.get(`/v1/domains/${this.#ids.get(domain)}`)
  }

  /**
   * Waits until every location finds everything configured good, including the key in use and this blocklist.
   */
  async awaitGood(domains: readonly string[], blocklist: string): Promise<void> {
    await this.#await(domains, ({ checks, monitors }) => {
      const ofMessages = monitors.flatMap((monitor) => monitor.checks)
      const all = [...checks, ...ofMessages].filter(
        ({ check, subject }) => check !== 'blocklist' || subject.endsWith(` ${blocklist}`),
      )
      const isFine = (check: string, status: string | undefined) =>
        status === 'good' || (status === 'absent' && ['mta_sts', 'tls_rpt', 'dane'].includes(check))
      const unseen = ['dkim', 'blocklist', 'message_dkim'].filter(
        (name) => !all.some(({ check }) => check === name),
      )
      const notGood = all.flatMap(({ check, locations }) =>
        this.#regions.flatMap((region) => {
          const seen = locations.find((location) => location.region === region)
          return isFine(check, seen?.status) ? [] : `${check} at ${region}: ${seen?.detail}`
        }),
      )
      return [...unseen, ...notGood]
    })
  }

  /**
   * Waits until every location has checked the records again. `mailAt` lists by domain the locations that
   * must also check a message.
   */
  async awaitRound(mailAt: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const sinceMs = Date.now()
    const missing = (what: string, [check]: readonly Check[], regions: readonly string[]) => {
      const recent = check?.locations.filter(({ checked_at }) => Date.parse(checked_at) > sinceMs) ?? []
      return regions.flatMap((name) =>
        recent.some(({ region }) => region === name) ? [] : `${what} at ${name}`,
      )
    }
    await this.#await([...mailAt.keys()], ({ checks, monitors }, domain) => [
      ...missing('records', checks, this.#regions),
      ...missing('a message', monitors[0]?.checks ?? [], mailAt.get(domain) ?? []),
    ])
  }

  /** `lacking`: what a domain is still waiting for. */
  async #await(domains: readonly string[], lacking: (view: DomainView, domain: string) => string[]) {
    let waiting = domains
    let askedMs = Number.NEGATIVE_INFINITY
    const hasArrived = async () => {
      if (performance.now() - askedMs > askAgainMs) {
        askedMs = performance.now()
        await this.#mailscout.checkNow(waiting)
      }
      const lacks = await Promise.all(waiting.map(async (name) => lacking(await this.view(name), name)))
      const report = waiting.flatMap((name, at) => lacks[at]?.map((lack) => `${name}: ${lack}`) ?? [])
      waiting = waiting.filter((_, at) => lacks[at]?.length !== 0)
      // `until` continues after an error, and shows the last one if the time runs out.
      if (report.length > 0) throw new Error(report.join('\n'))
      return true
    }
    await until('the observations of both locations', hasArrived, { withinMs, everyMs: 700 })
  }
}
