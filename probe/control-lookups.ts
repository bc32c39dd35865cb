/** Shows whether the probe's own resolver and uplink work, by looking up a name that no cache can know. */
import { isNegativeAnswer } from '../common/dns/resolver.ts'
import { errorMessage } from '../common/errors.ts'
import type { Logger } from '../common/log.ts'
import type { Runtime } from '../common/runtime.ts'

export type LookUp = (name: string) => PromiseLike<unknown>
type Options = {
  runtime: Pick<Runtime, 'monotonicMs' | 'setTimer' | 'randomBytes'>
  lookUp: LookUp
  logger: Pick<Logger, 'warn' | 'info'>
}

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
  workedSince(sinceMs: number, answer: (worked: boolean) => void): void {
    if (this.#worksSinceMs === null) {
      answer(false)
      return
    }
    this.#waiting.push(() => answer(this.#worksSinceMs !== null && this.#worksSinceMs <= sinceMs))
    if (!this.#isBusy) this.#run()
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelPause()
  }

  #run(): void {
    const { runtime, lookUp } = this.#options
    this.#isBusy = true
    const served = this.#waiting.splice(0)
    void lookUp(`mailscout-${Buffer.from(runtime.randomBytes(8)).toString('hex')}.${zone}`).then(
      () => this.#ended(served, null),
      (error: unknown) => this.#ended(served, isNegativeAnswer(error) ? null : errorMessage(error)),
    )
  }

  #ended(served: (() => void)[], problem: string | null): void {
    const { runtime, logger } = this.#options
    const works = problem === null
    if (works && this.#worksSinceMs === null) logger.info("this probe's DNS and uplink work again")
    if (!works && this.#worksSinceMs !== null)
      logger.warn(`this probe has no working DNS or uplink: ${problem}`)
    this.#worksSinceMs = works ? (this.#worksSinceMs ?? runtime.monotonicMs()) : null
    if (!works) served.push(...this.#waiting.splice(0))
    for (const answer of served) answer()
    if (this.#isStopped) return
    this.#cancelPause = runtime.setTimer(works ? pauseMs : retryMs, () => {
      this.#isBusy = false
      if (!works || this.#waiting.length > 0) this.#run()
    })
  }
}
