/** Verifies the operator's requests (common/wire/requests.ts), runs them and responds. */
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import {
  errorLengthMax,
  isRequestKind,
  type ParamsOf,
  type ProbeRequest,
  type ProbeResponse,
  type RequestKind,
  type ResultOf,
  readParams,
  readResult,
  requestKinds,
} from '../../common/wire/requests.ts'
import { open, seal } from '../../common/wire/seal.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'
import { fromCoordinator, toCoordinator } from './parties.ts'

export type RequestHandlers = {
  [K in RequestKind]?: (params: ParamsOf<K>, signal: AbortSignal) => Promise<ResultOf<K>>
}

type Options = {
  runtime: Runtime
  identity: Pick<Identity, 'probeId' | 'installation' | 'keyPair'>
  keys: Pick<CoordinatorKeys, 'trustedAt'>
  handlers: () => RequestHandlers
  send: (frame: ProbeFrame) => void
  logger: Logger
}

const runningMax = 4
const unknownKind = 'The probe does not know this request: upgrade it'

export class Requests {
  readonly #options: Options
  readonly #running = new Map<string, AbortController>()

  constructor(options: Options) {
    this.#options = options
  }

  /** Resolves once the work has started. Throws a coded error for a request that is not authentic. */
  async accept(jws: string): Promise<void> {
    const { runtime, identity, keys, logger } = this.#options
    const { body } = await open('request', jws, fromCoordinator(identity, keys, runtime.wallMs()))
    if (this.#running.has(body.id)) return
    this.#answer(body).catch((error: unknown) => logger.error({ err: error }, 'a request was not answered'))
  }

  stop(): void {
    for (const running of this.#running.values()) running.abort()
  }

  async #answer({ id, kind, params }: ProbeRequest): Promise<void> {
    if (!isRequestKind(kind)) return await this.#send({ id, error: unknownKind })
    if (this.#running.size >= runningMax)
      return await this.#send({ id, error: 'The probe is busy with other requests: try again shortly' })
    const running = new AbortController()
    this.#running.set(id, running)
    const cancel = this.#options.runtime.setTimer(requestKinds[kind].msMax, () => running.abort())
    const response = await this.#run(kind, params, running.signal).then(
      (result) => ({ id, result }),
      (error: unknown) => ({ id, error: errorMessage(error).slice(0, errorLengthMax) }),
    )
    cancel()
    this.#running.delete(id)
    // Checks that were cut off would look like servers that are down.
    if (!running.signal.aborted) await this.#send(response)
  }

  async #run<K extends RequestKind>(kind: K, params: unknown, signal: AbortSignal): Promise<ResultOf<K>> {
    const handler: RequestHandlers[K] = this.#options.handlers()[kind]
    if (handler === undefined) throw new Error(unknownKind)
    return readResult(kind, await handler(readParams(kind, params), signal))
  }

  async #send(body: ProbeResponse): Promise<void> {
    const { runtime, identity, send } = this.#options
    const response = await seal('response', body, toCoordinator(identity, runtime.wallMs()))
    send({ v: wireVersion, type: 'response', response })
  }
}
