/** What a coordinator can ask for besides tests: discoveries, domain checks and the operator's requests. */
import { errorMessage } from '../../common/errors.ts'
import { discoveriesPerProbeMax } from '../../common/limits.ts'
import type { DomainCheckRequest, DomainCheckResults } from '../../common/wire/deliverability.ts'
import { type DiscoveryRequest, type DiscoveryResult, discoveryMsMax } from '../../common/wire/discovery.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import {
  errorLengthMax,
  isRequestKind,
  type ParamsOf,
  type RequestKind,
  type ResultOf,
  readParams,
  readResult,
  requestKinds,
} from '../../common/wire/requests.ts'
import { createRunner, type RunnerOptions } from './request-runner.ts'

export type RequestHandlers = {
  discover: (request: DiscoveryRequest, signal: AbortSignal) => Promise<DiscoveryResult>
  /** Limits its own work. Resolves with undefined if there is nothing to report. */
  checkDomain: (request: DomainCheckRequest) => Promise<DomainCheckResults | undefined>
  requests?: { [K in RequestKind]?: (params: ParamsOf<K>, signal: AbortSignal) => Promise<ResultOf<K>> }
}

export type RequestRunners = ReturnType<typeof createRequestRunners>

const requestsRunningMax = 4
const unknownKind = 'The probe does not know this request: upgrade it'

/** A runner for each type of frame. */
export const createRequestRunners = (options: RunnerOptions, handlers: () => RequestHandlers) => ({
  discover: createRunner(options, {
    request: 'discovery_request',
    answer: 'discovery_report',
    frameOf: (report) => ({ v: wireVersion, type: 'discovered', report }),
    limitsOf: ({ id }) => ({
      id,
      msMax: discoveryMsMax,
      runningMax: discoveriesPerProbeMax,
      busy: refused(id, 'The probe is busy with other discoveries. Try again shortly.'),
    }),
    async run(request, signal) {
      try {
        return await handlers().discover(request, signal)
      } catch (error) {
        return refused(request.id, `The discovery failed: ${errorMessage(error).slice(0, 200)}`)
      }
    },
  }),
  check_domain: createRunner(options, {
    request: 'domain_check_request',
    answer: 'domain_check_report',
    frameOf: (report) => ({ v: wireVersion, type: 'domain_checked', report }),
    run: (request) => handlers().checkDomain(request),
  }),
  request: createRunner(options, {
    request: 'request',
    answer: 'response',
    frameOf: (response) => ({ v: wireVersion, type: 'response', response }),
    limitsOf({ id, kind }) {
      if (!isRequestKind(kind)) return undefined
      const busy = { id, error: 'The probe is busy with other requests: try again shortly' }
      return { id, msMax: requestKinds[kind].msMax, runningMax: requestsRunningMax, busy }
    },
    async run({ id, kind, params }, signal) {
      if (!isRequestKind(kind)) return { id, error: unknownKind }
      try {
        return { id, result: await runRequest(handlers(), kind, params, signal) }
      } catch (error) {
        return { id, error: errorMessage(error).slice(0, errorLengthMax) }
      }
    },
  }),
})

async function runRequest<K extends RequestKind>(
  { requests }: RequestHandlers,
  kind: K,
  params: unknown,
  signal: AbortSignal,
): Promise<ResultOf<K>> {
  const handler = requests?.[kind]
  if (handler === undefined) throw new Error(unknownKind)
  return readResult(kind, await handler(readParams(kind, params), signal))
}

const refused = (id: string, refusal: string): DiscoveryResult => ({
  id,
  refusal,
  services: [],
  private_addresses: [],
  notes: [],
})
