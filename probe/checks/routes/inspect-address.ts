/** Checks one address of a service with each type of certificate, without logging in. */

import { hash } from 'node:crypto'
import type { KeyType } from '../../../common/dialogue/tls-options.ts'
import { minuteMs } from '../../../common/durations.ts'
import { routeSharedMsMax } from '../../../common/limits.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { CheckOptions } from '../check.ts'
import { checkService, type Service, type ServiceResult } from '../service.ts'
import { Recent } from './recent.ts'

/** fail2ban counts failed handshakes, and by default bans for five in ten minutes. */
const refusalLimit = { count: 2, withinMs: 10 * minuteMs }
const secondCertificateMs = 24 * 60 * minuteMs

type Inspection = { service: Service; address: string; monitorId: string; options: CheckOptions }

export class AddressInspector {
  /** By server. Its monitors share one inspection, because sessions without a login look like an attack. */
  readonly #done: Recent<{ results: ServiceResult[]; usedBy: Set<string> }>
  /** The servers that have presented a second certificate. */
  readonly #hasSecond: Recent<true>
  /** By address, the handshakes that failed for lack of one. */
  readonly #refusals: Recent<number>

  constructor(runtime: Runtime) {
    this.#done = new Recent(runtime, routeSharedMsMax)
    this.#hasSecond = new Recent(runtime, secondCertificateMs)
    this.#refusals = new Recent(runtime, refusalLimit.withinMs)
  }

  /** One result for each certificate, or only the first if that fails. Never rejects. */
  async inspect(inspection: Inspection): Promise<ServiceResult[]> {
    const { service, address, monitorId, options } = inspection
    const server = hash('sha256', JSON.stringify([service, address, options.deadlineMs]))
    const done = this.#done.get(server)
    // A monitor must not count one failure twice.
    if (done !== undefined && !done.usedBy.has(monitorId)) {
      done.usedBy.add(monitorId)
      return done.results
    }
    const first = await checkService(service, options)
    const isSecured = first.outcome === 'ok' && first.tls !== undefined
    const others = isSecured ? await this.#second(server, first.tls?.isRsa ? 'ECDSA' : 'RSA', inspection) : []
    const results = [first, ...others]
    if (!options.signal.aborted) this.#done.set(server, { results, usedBy: new Set([monitorId]) })
    return results
  }

  async #second(
    server: string,
    keyType: KeyType,
    { service, address, options }: Inspection,
  ): Promise<ServiceResult[]> {
    const refusals = () => this.#refusals.get(address) ?? 0
    const isKnown = this.#hasSecond.get(server)
    if (!isKnown && refusals() >= refusalLimit.count) return []
    const result = await checkService(withoutFallback(service), { ...options, keyType })
    if (result.detail.certificate !== undefined) {
      this.#hasSecond.set(server, true)
      return [{ ...result, detail: { ...result.detail, key_type: keyType } }]
    }
    this.#refusals.set(address, refusals() + 1)
    // Only a failed handshake shows that a certificate is gone.
    return isKnown && result.detail.stage !== 'tls' ? [{ ...result, outcome: 'not_run' }] : []
  }
}

/** Opportunistic TLS would connect once more in plain text. */
const withoutFallback = (service: Service): Service =>
  service.kind === 'smtp' && service.target.tls === 'opportunistic'
    ? { kind: 'smtp', target: { verify_tls: false, ...service.target, tls: 'required' } }
    : service
