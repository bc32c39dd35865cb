/** One alert to all of the operator's destinations. It bypasses the outbox, which is in the database. */
import type { Logger } from '../../../common/log.ts'
import { type Runtime, uuidv7 } from '../../../common/runtime.ts'
import type { Destination } from '../../channels/channel.ts'
import { sendTo, standaloneMessage } from '../../channels/kinds.ts'
import type { LiveSettings } from '../../channels/live-settings.ts'
import type { SelfAlert } from '../../core/notifications/alert.ts'
import { supportsAlert } from '../../core/notifications/carries.ts'

type Context = { runtime: Runtime; logger: Logger; settings: LiveSettings }
type Outcome = 'taken' | 'unknown' | 'failed'

const retryMs = 30_000
/** Stop after this many rounds with an unknown outcome, because more would only be duplicates. */
const doubtfulRoundsMax = 3

export class DirectAlert {
  readonly #context: Context
  readonly #alert: SelfAlert
  readonly #id: string
  #retryAtMs = Number.NEGATIVE_INFINITY
  #doubtfulRounds = 0

  constructor(context: Context, alert: SelfAlert) {
    this.#context = context
    this.#alert = alert
    this.#id = uuidv7(context.runtime)
  }

  get mayHaveArrived(): boolean {
    return this.#doubtfulRounds > 0
  }

  /** Tries all destinations, unless it is too early to retry. True once it must not be called again. */
  async send(): Promise<boolean> {
    const { runtime, settings } = this.#context
    if (runtime.monotonicMs() < this.#retryAtMs) return false
    const outcomes = await Promise.all(
      settings.operator
        .filter(({ destination }) => supportsAlert(destination.kind, this.#alert))
        .map(({ address, destination }) => this.#sendTo(address, destination)),
    )
    if (outcomes.length === 0 || outcomes.includes('taken')) return true
    this.#retryAtMs = runtime.monotonicMs() + retryMs
    if (outcomes.includes('unknown')) this.#doubtfulRounds += 1
    return this.#doubtfulRounds >= doubtfulRoundsMax
  }

  async #sendTo(address: string, destination: Destination): Promise<Outcome> {
    const { runtime, logger, settings: outlets } = this.#context
    // Treat a queued message as accepted. The gateway will send it, and a retry would give it to that gateway
    // again.
    let isQueued = false
    const noteQueued = async () => {
      isQueued = true
    }
    const earlier = { doubts: this.#doubtfulRounds, noteQueued }
    const outgoing = { ...standaloneMessage(this.#id, this.#alert, runtime.wallMs()), earlier }
    const { outcome, said, inDoubt } = await sendTo(destination, outgoing, {
      outlets,
      runtime,
      isCustomers: false,
    })
    if (outcome === 'accepted' || isQueued) return 'taken'
    logger.error({ address, reason: said }, 'a notification to the operator was not accepted')
    return outcome === 'unknown' || inDoubt ? 'unknown' : 'failed'
  }
}
