/** One SMS to the operator that goes straight to the gateways, because the outbox is in the database. */
import type { Logger } from '../../common/log.ts'
import { type Runtime, uuidv7 } from '../../common/runtime.ts'
import { sendThrough } from '../channels/sms/gateways/failover.ts'
import type { Gateway } from '../channels/sms/gateways/gateway.ts'
import { markRepeat } from '../core/sms/text.ts'

type Context = { runtime: Runtime; logger: Logger; gateways: readonly Gateway[] }

const retryMs = 30_000
/** After so many rounds in which a gateway may have sent it, more would only be duplicates. */
const doubtfulRoundsMax = 3

export class DirectSms {
  readonly #context: Context
  readonly #sms: { to: string; text: string; reference: string }
  #retryAtMs = Number.NEGATIVE_INFINITY
  #doubtfulRounds = 0

  constructor(context: Context, to: string, text: string) {
    this.#context = context
    this.#sms = { to, text, reference: uuidv7(context.runtime) }
  }

  get mayHaveArrived(): boolean {
    return this.#doubtfulRounds > 0
  }

  /** Tries each gateway until one accepts, unless it is too early to retry. True: do not call it again. */
  async send(): Promise<boolean> {
    const { runtime, logger, gateways } = this.#context
    if (runtime.monotonicMs() < this.#retryAtMs) return false
    const outcomes: string[] = []
    for (const gateway of gateways) {
      const isRepeat = this.mayHaveArrived || outcomes.some((outcome) => outcome !== 'failed')
      const text = isRepeat ? markRepeat(this.#sms.text) : this.#sms.text
      const { outcome, attempts } = await sendThrough([gateway], { ...this.#sms, text }, { runtime })
      if (outcome === 'accepted') return true
      logger.error({ attempts }, 'a gateway has not accepted an SMS to the operator')
      outcomes.push(outcome)
    }
    this.#retryAtMs = runtime.monotonicMs() + retryMs
    if (outcomes.includes('unknown')) this.#doubtfulRounds += 1
    return outcomes.includes('queued') || this.#doubtfulRounds >= doubtfulRoundsMax
  }
}
