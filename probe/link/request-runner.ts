/**
 * Verifies the coordinator's requests of one type, runs them, and sends the signed answers. Nothing is kept
 * on disk or resent, because the coordinator repeats an unanswered request, and running it twice is harmless.
 */
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { DocumentBody, DocumentKind } from '../../common/wire/documents.ts'
import type { ProbeFrame } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'
import { fromCoordinator, toCoordinator } from './parties.ts'

export type RunnerOptions = {
  runtime: Runtime
  identity: Pick<Identity, 'probeId' | 'installation' | 'keyPair'>
  keys: Pick<CoordinatorKeys, 'trustedAt'>
  send: (frame: ProbeFrame) => void
  logger: Logger
}

type RequestType<Request extends DocumentKind, Answer extends DocumentKind> = {
  request: Request
  answer: Answer
  frameOf(answer: string): ProbeFrame
  /** A request without limits always runs, and is never aborted. `busy` is the answer while too many run. */
  limitsOf?(
    request: DocumentBody<Request>,
  ): { id: string; msMax: number; runningMax: number; busy: DocumentBody<Answer> } | undefined
  /** Resolves with undefined if there is nothing to answer. */
  run(request: DocumentBody<Request>, signal: AbortSignal): Promise<DocumentBody<Answer> | undefined>
}

export function createRunner<Request extends DocumentKind, Answer extends DocumentKind>(
  { runtime, identity, keys, send, logger }: RunnerOptions,
  type: RequestType<Request, Answer>,
) {
  const running = new Map<string, AbortController>()

  async function runWithinLimits(request: DocumentBody<Request>) {
    const work = new AbortController()
    const limits = type.limitsOf?.(request)
    if (limits === undefined) return await type.run(request, work.signal)
    if (running.has(limits.id)) return undefined
    if (running.size >= limits.runningMax) return limits.busy
    running.set(limits.id, work)
    const cancel = runtime.setTimer(limits.msMax, () => work.abort())
    const answer = await type.run(request, work.signal).finally(() => {
      cancel()
      running.delete(limits.id)
    })
    // Checks that were cut off would look like servers that are down.
    return work.signal.aborted ? undefined : answer
  }

  async function respond(request: DocumentBody<Request>): Promise<void> {
    const answer = await runWithinLimits(request)
    if (answer === undefined) return
    const signed = await seal(type.answer, answer, toCoordinator(identity, runtime.wallMs()))
    send(type.frameOf(signed))
  }

  return {
    /** Resolves once the work has started. Throws a coded error for a request that is not authentic. */
    async accept(jws: string): Promise<void> {
      const { body } = await open(type.request, jws, fromCoordinator(identity, keys, runtime.wallMs()))
      respond(body).catch((error: unknown) =>
        logger.error({ err: error, type: type.request }, 'a request was not answered'),
      )
    },
    stop(): void {
      for (const work of running.values()) work.abort()
    },
  }
}
