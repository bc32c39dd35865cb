/** Tracks whether the SMS gateways are reachable, based on this process's attempts to send. */
import { minuteMs } from '../../../common/durations.ts'
import { isMailscoutError } from '../../../common/errors.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'

/** An alert that no gateway took is retried every minute, so a lasting failure recurs within this time. */
const failureValidMs = 2 * minuteMs

export class GatewayReach {
  readonly #runtime: Runtime
  readonly #failedAtMs = new Map<string, number>()

  constructor(runtime: Runtime) {
    this.#runtime = runtime
  }

  /** Wraps a gateway to record its failures. Send through the returned gateway. */
  watch(gateway: Gateway): Gateway {
    return {
      ...gateway,
      send: async (sms) => {
        try {
          const acceptance = await gateway.send(sms)
          this.#failedAtMs.delete(gateway.name)
          return acceptance
        } catch (error) {
          // A rejection does not count as unreachable, because the cause may be one customer's wrong number.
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
