/** Whether the SMS gateways can be reached, as far as this process has seen when it used them. */
import { minuteMs } from '../../common/durations.ts'
import { isMailscoutError } from '../../common/errors.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Gateway } from '../channels/sms/gateways/gateway.ts'

/** An alert that no gateway took is retried every minute, so a lasting failure is seen again within this. */
const failureValidMs = 2 * minuteMs

export type GatewayReach = { gateways: Gateway[]; isAnyReachable(): boolean }

/** Send through the returned gateways. */
export function watchGatewayReach(gateways: readonly Gateway[], runtime: Runtime): GatewayReach {
  const failedAtMs = new Map<string, number>()
  const watched = gateways.map(
    (gateway): Gateway => ({
      name: gateway.name,
      kind: gateway.kind,
      async send(sms) {
        try {
          const acceptance = await gateway.send(sms)
          failedAtMs.delete(gateway.name)
          return acceptance
        } catch (error) {
          // A rejection may be about one customer's wrong number.
          if (isMailscoutError(error, 'GATEWAY_REFUSED')) failedAtMs.delete(gateway.name)
          else failedAtMs.set(gateway.name, runtime.monotonicMs())
          throw error
        }
      },
    }),
  )
  const hasFailed = ({ name }: Gateway) =>
    runtime.monotonicMs() - (failedAtMs.get(name) ?? Number.NEGATIVE_INFINITY) < failureValidMs
  return { gateways: watched, isAnyReachable: () => !gateways.every(hasFailed) }
}
