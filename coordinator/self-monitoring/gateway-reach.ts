/** Whether the SMS gateways can be reached, as far as this process has seen when it used them. */
import { minuteMs } from '../../common/durations.ts'
import { isMailscoutError } from '../../common/errors.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Gateway } from '../channels/sms/gateways/gateway.ts'

/** An alert that no gateway took is retried every minute, so a lasting failure is seen again within this. */
const failureValidMs = 2 * minuteMs

export class GatewayReach {
  readonly #runtime: Runtime
  readonly #failedAtMs = new Map<string, number>()

  constructor(runtime: Runtime) {
    this.#runtime = runtime
  }

  /** Send through the returned gateway. */
  watch(gateway: Gateway): Gateway {
    return {
      ...gateway,
      send: async (sms) => {
        try {
          const acceptance = await gateway.send(sms)
          this.#failedAtMs.delete(gateway.name)
          return acceptance
        } catch (error) {
          // A rejection may be about one customer's wrong number.
          if (isMailscoutError(error, 'GATEWAY_REFUSED')) this.#failedAtMs.delete(gateway.name)
          else this.#failedAtMs.set(gateway.name, this.#runtime.monotonicMs())
          throw error
        }
      },
    }
  }

  isAnyReachable(gateways: readonly Gateway[]): boolean {
    const failedSinceMs = this.#runtime.monotonicMs() - failureValidMs
    return !gateways.every(({ name }) => (this.#failedAtMs.get(name) ?? failedSinceMs) > failedSinceMs)
  }
}
