import { secondMs } from '../../common/durations.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { ProbeFrame } from '../../common/wire/frames.ts'
import type { AccessTokens } from './access-tokens.ts'
import type { AssignmentBook } from './assignments.ts'
import type { Identity } from './identity.ts'
import type { JobIntake } from './job-intake.ts'
import type { RequestRunners } from './requests.ts'
import type { Secrets } from './secrets.ts'
import type { Reporter } from './send-results.ts'
import type { Delivery } from './session.ts'

/** Signed documents are rejected beyond a minute of clock skew, so warn at half of that. */
const clockDifferenceMsMax = 30 * secondMs

export type FrameHandlerOptions = {
  runtime: Runtime
  identity: Identity
  assignments: AssignmentBook
  jobs: JobIntake
  reporter: Reporter
  secrets: Secrets
  tokens: AccessTokens
  requests: RequestRunners
  send: (frame: ProbeFrame) => void
  logger: Logger
}

/** If the handler throws a coded error, the coordinator is sent an error frame. */
export function createFrameHandler(options: FrameHandlerOptions): (frame: Delivery) => Promise<void> {
  const { runtime, identity, assignments, jobs, reporter, secrets, requests, send, logger } = options

  const renew = (certificate: string): void => {
    if (identity.renew(certificate))
      logger.info({ ends_ms: identity.certificateEndsMs() }, 'probe certificate renewed')
  }

  const compareClocks = (serverTimeMs: number): void => {
    const differenceMs = runtime.wallMs() - serverTimeMs
    if (Math.abs(differenceMs) < clockDifferenceMsMax) return
    logger.warn(
      { difference_ms: differenceMs },
      'the clocks of probe and coordinator differ: check NTP on both machines',
    )
  }

  const takeChunk = async (hash: string, chunk: string): Promise<void> => {
    const answer = await assignments.acceptChunk(hash, chunk)
    if (answer !== undefined) send(answer)
  }

  return async (frame) => {
    switch (frame.type) {
      case 'welcome':
        compareClocks(frame.server_time)
        return renew(frame.certificate)
      case 'certificate':
        return renew(frame.certificate)
      case 'manifest':
        return send(await assignments.acceptManifest(frame.manifest))
      case 'page':
        return await takeChunk(frame.hash, frame.page)
      case 'job':
        return await jobs.take(frame.job)
      case 'secrets':
        return await secrets.accept(frame.secrets)
      case 'token':
        return await options.tokens.accept(frame.token)
      case 'discover':
      case 'check_domain':
      case 'request':
        return await requests[frame.type].accept(frame.request)
      case 'ack':
        return reporter.acknowledged(frame)
      case 'error':
        return logger.warn(
          { code: frame.code },
          `the coordinator rejected a frame from this probe: ${frame.detail}`,
        )
    }
  }
}
