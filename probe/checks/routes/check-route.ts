/** Tests one route to a service: every address of one host and IP version. */

import { isFailure } from '../../../common/outcomes.ts'
import { instantNow } from '../../../common/runtime.ts'
import { checkTarget } from '../../../common/smtp/address-policy.ts'
import { resolveHost } from '../../../common/smtp/mx.ts'
import { bounded, failureOf } from '../../runner/failed-attempt.ts'
import { mayLackIpv6 } from '../../runner/own-network.ts'
import type { RouteOrder } from '../../runner/test-order.ts'
import type { CheckOptions } from '../check.ts'
import type { CheckerOptions, CheckOutcome } from '../checker.ts'
import type { Service, ServiceResult } from '../service.ts'
import { connectionOnly } from './connection-only.ts'
import { AddressInspector } from './inspect-address.ts'

/** The function that it returns never rejects. */
export function createRouteChecker({ runtime, identity, resolver, policy, heloName }: CheckerOptions) {
  const inspector = new AddressInspector(runtime)

  async function inspect(order: RouteOrder, address: string, signal: AbortSignal): Promise<ServiceResult[]> {
    const only = (family: string) => async () => (order.route.family === family ? [address] : [])
    const options: CheckOptions = {
      runtime,
      signal,
      login: undefined,
      sender: identity.returnAddress,
      heloName: heloName?.(),
      resolver: { resolveMx: async () => [], resolve4: only('ipv4'), resolve6: only('ipv6') },
      admit: (address, port) => checkTarget(address, port, policy),
      deadlineMs: order.plan.timeout_s * 1000,
    }
    const monitorId = order.plan.monitor_id
    const results = await inspector.inspect({ service: serviceOf(order), address, monitorId, options })
    const isSilent = results.some(
      ({ noConnection }) => noConnection !== undefined && noConnection !== 'refused',
    )
    return isSilent && (await mayLackIpv6(address)) ? [] : results
  }

  return async (order: RouteOrder, signal: AbortSignal): Promise<CheckOutcome> => {
    const { mx, family } = order.route
    const startedAt = instantNow(runtime)
    try {
      const { addresses } = await resolveHost(mx, resolver, family === 'ipv6' ? 6 : 4)
      const allowed = addresses.filter(
        ({ address }) => checkTarget(address, serviceOf(order).target.port, policy).allowed,
      )
      const worst = worstOf(
        (await Promise.all(allowed.map(({ address }) => inspect(order, address, signal)))).flat(),
      )
      if (worst === undefined) throw new Error('This probe cannot or may not connect to these addresses.')
      const { outcome, detail } = worst
      if (outcome === 'ok')
        return { kind: 'checked', sent: { startedAt, at: instantNow(runtime), stages: [], detail } }
      return { kind: 'failed', failure: { outcome, permanent: true, stages: [], detail: withPlace(detail) } }
    } catch (error) {
      return { kind: 'failed', failure: { ...failureOf(error), permanent: true } }
    }
  }
}

const serviceOf = ({ plan, route }: RouteOrder): Service => connectionOnly(plan as Service, route.mx)

/** A failure, else an inconclusive result, else the one whose certificate needs renewing first. */
function worstOf(results: readonly ServiceResult[]): ServiceResult | undefined {
  // Nobody is warned of a self-signed certificate's expiry, so it must not hide another.
  const expiry = ({ detail: { certificate } }: ServiceResult) =>
    certificate === undefined || certificate.subject === certificate.issuer
      ? Number.MAX_SAFE_INTEGER
      : certificate.valid_until
  return (
    results.find(({ outcome }) => isFailure(outcome)) ??
    results.find(({ outcome }) => outcome !== 'ok') ??
    results.toSorted((a, b) => expiry(a) - expiry(b))[0]
  )
}

/** A route shows one text, which must say which address or certificate it is about. */
function withPlace({ server_words, ...detail }: ServiceResult['detail']): ServiceResult['detail'] {
  const { address = '', key_type, reason = '' } = detail
  const text = server_words ?? reason
  const place = key_type === undefined ? address : `${key_type} certificate at ${address}`
  return { ...detail, reason: bounded(text.includes(place) ? text : `${place}: ${text}`) }
}
