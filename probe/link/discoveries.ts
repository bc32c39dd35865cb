/**
 * Verifies discovery requests, runs a few at a time, and responds. Nothing is kept on disk, because the
 * coordinator repeats an unanswered request in the next session, and a discovery has no side effects.
 */
import { errorMessage } from '../../common/errors.ts'
import { discoveriesPerProbeMax } from '../../common/limits.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Capabilities } from '../../common/wire/capabilities.ts'
import { type DiscoveryRequest, type DiscoveryResult, discoveryMsMax } from '../../common/wire/discovery.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'
import { fromCoordinator, toCoordinator } from './parties.ts'

export type Discover = (request: DiscoveryRequest, signal: AbortSignal) => Promise<DiscoveryResult>

export type DiscoveriesOptions = {
  runtime: Runtime
  identity: Pick<Identity, 'probeId' | 'installation' | 'keyPair'>
  keys: Pick<CoordinatorKeys, 'trustedAt'>
  discover: Discover
  send: (frame: ProbeFrame) => void
  capabilities: () => Capabilities
  logger: Logger
}

export class Discoveries {
  readonly #options: DiscoveriesOptions
  readonly #running = new Map<string, AbortController>()

  constructor(options: DiscoveriesOptions) {
    this.#options = options
  }

  /** Resolves once the discovery has started. Throws a coded error for a request that is not authentic. */
  async accept(jws: string): Promise<void> {
    const { runtime, identity, keys, logger } = this.#options
    const nowMs = runtime.wallMs()
    const { body: request } = await open('discovery_request', jws, fromCoordinator(identity, keys, nowMs))
    const { id } = request
    if (this.#running.has(id)) return
    if (this.#running.size >= discoveriesPerProbeMax)
      return await this.#answer(refused(id, 'The probe is busy with other discoveries. Try again shortly.'))
    this.#run(request).catch((error: unknown) => logger.error({ err: error }, 'a discovery was not reported'))
  }

  stop(): void {
    for (const running of this.#running.values()) running.abort()
  }

  async #run(request: DiscoveryRequest): Promise<void> {
    const { runtime, discover } = this.#options
    const running = new AbortController()
    this.#running.set(request.id, running)
    const cancel = runtime.setTimer(discoveryMsMax, () => running.abort())
    const report = await discover(request, running.signal).catch((error: unknown) =>
      refused(request.id, `The discovery failed: ${errorMessage(error).slice(0, 200)}`),
    )
    cancel()
    this.#running.delete(request.id)
    // Checks that were cut off would look like servers that are down.
    if (!running.signal.aborted) await this.#answer(report)
  }

  async #answer(found: DiscoveryResult): Promise<void> {
    const { runtime, identity, send, capabilities } = this.#options
    const body = resultFor(capabilities(), found)
    const report = await seal('discovery_report', body, toCoordinator(identity, runtime.wallMs()))
    send({ v: wireVersion, type: 'discovered', report })
  }
}

/** An older coordinator rejects a report with fields that it does not know. */
export const resultFor = (capabilities: Capabilities, report: DiscoveryResult): DiscoveryResult =>
  capabilities.includes('greetings')
    ? report
    : { ...report, services: report.services.map(({ greeting: _, ...service }) => service) }

const refused = (id: string, refusal: string): DiscoveryResult => ({
  id,
  refusal,
  services: [],
  private_addresses: [],
  notes: [],
})
