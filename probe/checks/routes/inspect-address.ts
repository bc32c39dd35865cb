/** Checks one address of a service with each type of certificate, without logging in. */

import { hash } from 'node:crypto'
import { routeSharedMsMax } from '../../../common/limits.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { CheckOptions } from '../check.ts'
import { checkService, type Service, type ServiceResult } from '../service.ts'
import { Recent } from './recent.ts'
import { SecondCertificates } from './second-certificate.ts'

type Inspection = { service: Service; address: string; monitorId: string; options: CheckOptions }

export class AddressInspector {
  /** By server. Its monitors share one inspection, because sessions without a login look like an attack. */
  readonly #done: Recent<{ results: ServiceResult[]; usedBy: Set<string> }>
  readonly #second: SecondCertificates

  constructor(runtime: Runtime) {
    this.#done = new Recent(runtime, routeSharedMsMax)
    this.#second = new SecondCertificates(runtime)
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
    const second = await this.#second.check(first, { server, service, address, options })
    const results = second === undefined ? [first] : [first, second]
    if (!options.signal.aborted) this.#done.set(server, { results, usedBy: new Set([monitorId]) })
    return results
  }
}
