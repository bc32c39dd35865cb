/** Shows whether the probe's own resolver and uplink work, by looking up a name that no cache can know. */
import { isNegativeAnswer } from '../common/dns/resolver.ts'
import { errorMessage } from '../common/errors.ts'
import type { Logger } from '../common/log.ts'
import type { Runtime } from '../common/runtime.ts'

export type LookUp = (name: string) => Promise<unknown>
type Options = { runtime: Runtime; lookUp: LookUp; logger: Pick<Logger, 'warn' | 'info'> }

/**
 * A resolver can deny names in the root and in most signed zones from its cache (RFC 8198), and reserved
 * names by itself. It cannot for `com`, which uses NSEC3 with opt-out.
 */
const zone = 'com'
/** All failures within this time share the next look-up. */
const pauseMs = 1000
/** Failed look-ups are repeated, because tests count again only from the first that works. */
const retryMs = 5000

export class ControlLookups {
  readonly #options: Options
  #waiting: (() => void)[] = []
  /** When the last fault ended, on the monotonic clock. Null while it lasts. */
  #worksSinceMs: number | null = Number.NEGATIVE_INFINITY
  #isBusy = false
  #isStopped = false
  #cancelPause = (): void => {}

  constructor(options: Options) {
    this.#options = options
  }

  /**
   * Whether a new look-up works, and no fault has lasted beyond `sinceMs`. The former alone is not enough:
   * the uplink may have returned a moment ago.
   */
  async workedSince(sinceMs: number): Promise<boolean> {
    if (this.#worksSinceMs === null) return false
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve)
      if (!this.#isBusy) void this.#run()
    })
    return this.#worksSinceMs !== null && this.#worksSinceMs <= sinceMs
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelPause()
  }

  async #run(): Promise<void> {
    this.#isBusy = true
    const served = this.#waiting.splice(0)
    const works = await this.#lookUp()
    if (!works) served.push(...this.#waiting.splice(0))
    for (const resolve of served) resolve()
    if (this.#isStopped) return
    this.#cancelPause = this.#options.runtime.setTimer(works ? pauseMs : retryMs, () => {
      this.#isBusy = false
      if (!works || this.#waiting.length > 0) void this.#run()
    })
  }

  async #lookUp(): Promise<boolean> {
    const { runtime, lookUp, logger } = this.#options
    try {
      await lookUp(`mailscout-${Buffer.from(runtime.randomBytes(8)).toString('hex')}.${zone}`)
    } catch (error) {
      if (!isNegativeAnswer(error)) {
        if (this.#worksSinceMs !== null)
          logger.warn(`this probe has no working DNS or uplink: ${errorMessage(error)}`)
        this.#worksSinceMs = null
        return false
      }
    }
    if (this.#worksSinceMs === null) logger.info("this probe's DNS and uplink work again")
    this.#worksSinceMs ??= runtime.monotonicMs()
    return true
  }
}
