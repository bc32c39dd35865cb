/** One alert to all of the operator's destinations. It bypasses the outbox, which is in the database. */
import type { Logger } from '../../common/log.ts'
import { type Runtime, uuidv7 } from '../../common/runtime.ts'
import type { Destination } from '../channels/channel.ts'
import { parcelOfOwn, sendTo } from '../channels/kinds.ts'
import type { LiveSettings } from '../channels/live-settings.ts'
import { sendThrough } from '../channels/sms/gateways/failover.ts'
import type { SelfAlert } from '../core/alerts/alert.ts'
import { carries } from '../core/alerts/carries.ts'
import { smsText } from '../core/sms/alert-text.ts'
import { markRepeat } from '../core/sms/text.ts'

type Context = { runtime: Runtime; logger: Logger; settings: LiveSettings }
type Outcome = 'taken' | 'unknown' | 'failed'

const retryMs = 30_000
/** After so many rounds in which it may have arrived, more would only be duplicates. */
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

  /** Tries all destinations, unless it is too early to retry. True: one has it, so do not call it again. */
  async send(): Promise<boolean> {
    const { runtime, settings } = this.#context
    if (runtime.monotonicMs() < this.#retryAtMs) return false
    const outcomes = await Promise.all(
      settings.operator
        .filter(({ destination }) => carries(destination.kind, this.#alert))
        .map(({ address, destination }) =>
          destination.kind === 'sms' ? this.#bySms(address) : this.#byChannel(address, destination),
        ),
    )
    if (outcomes.length === 0 || outcomes.includes('taken')) return true
    this.#retryAtMs = runtime.monotonicMs() + retryMs
    if (outcomes.includes('unknown')) this.#doubtfulRounds += 1
    return this.#doubtfulRounds >= doubtfulRoundsMax
  }

  async #bySms(to: string): Promise<Outcome> {
    const { runtime, logger, settings } = this.#context
    const outcomes: string[] = []
    for (const gateway of settings.gateways) {
      const isRepeat = this.mayHaveArrived || outcomes.some((outcome) => outcome !== 'failed')
      const text = isRepeat ? markRepeat(smsText(this.#alert)) : smsText(this.#alert)
      const { outcome, attempts } = await sendThrough(
        [gateway],
        { to, text, reference: this.#id },
        { runtime },
      )
      if (outcome === 'accepted') return 'taken'
      logger.error({ attempts }, 'a gateway has not accepted an SMS to the operator')
      outcomes.push(outcome)
    }
    return outcomes.includes('queued') ? 'taken' : outcomes.includes('unknown') ? 'unknown' : 'failed'
  }

  async #byChannel(address: string, destination: Destination): Promise<Outcome> {
    const { runtime, logger, settings: outlets } = this.#context
    const parcel = parcelOfOwn(this.#id, this.#alert, runtime.wallMs())
    const { outcome, said } = await sendTo(destination, parcel, { outlets, runtime, isCustomers: false })
    if (outcome === 'accepted') return 'taken'
    logger.error({ address, reason: said }, 'a notification to the operator was not accepted')
    return outcome === 'unknown' ? 'unknown' : 'failed'
  }
}
