/** Looks for a server's other certificate: ECDSA if it presented an RSA one, and the reverse. */

import { minuteMs } from '../../../common/durations.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { CheckOptions } from '../check.ts'
import { checkService, type Service, type ServiceResult } from '../service.ts'
import { Recent } from './recent.ts'

/** fail2ban counts failed handshakes, and by default bans for five in ten minutes. */
const refusalLimit = { count: 2, withinMs: 10 * minuteMs }
const secondCertificateMs = 24 * 60 * minuteMs

/** `server` identifies the service at this address. `options` must lead only to that address. */
type Search = { server: string; service: Service; address: string; options: CheckOptions }

export class SecondCertificates {
  /** The servers that have presented one. */
  readonly #hasSecond: Recent<true>
  /** By address, the handshakes that failed for lack of one. */
  readonly #refusals: Recent<number>

  constructor(runtime: Runtime) {
    this.#hasSecond = new Recent(runtime, secondCertificateMs)
    this.#refusals = new Recent(runtime, refusalLimit.withinMs)
  }

  /** Undefined if there is none, or if `first` failed or was without TLS. Never rejects. */
  async check(first: ServiceResult, search: Search): Promise<ServiceResult | undefined> {
    if (first.outcome !== 'ok' || first.tls === undefined) return undefined
    const { server, service, address, options } = search
    const keyType = first.tls.isRsa ? 'ECDSA' : 'RSA'
    const refusals = () => this.#refusals.get(address) ?? 0
    const isKnown = this.#hasSecond.get(server)
    if (!isKnown && refusals() >= refusalLimit.count) return undefined
    const result = await checkService(withoutFallback(service), { ...options, keyType })
    if (result.detail.certificate !== undefined) {
      this.#hasSecond.set(server, true)
      return { ...result, detail: { ...result.detail, key_type: keyType } }
    }
    this.#refusals.set(address, refusals() + 1)
    // Only a failed handshake shows that a certificate is gone.
    return isKnown && result.detail.stage !== 'tls' ? { ...result, outcome: 'not_run' } : undefined
  }
}

/** Opportunistic TLS would connect once more in plain text. */
const withoutFallback = (service: Service): Service =>
  service.kind === 'smtp' && service.target.tls === 'opportunistic'
    ? { kind: 'smtp', target: { verify_tls: false, ...service.target, tls: 'required' } }
    : service
