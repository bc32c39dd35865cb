/** Startup has no deadline: on a slow machine, giving up would only begin the same work again. */
import { minuteMs } from '../../../common/durations.ts'
import type { Logger } from '../../../common/log.ts'
import { type Runtime, sleep } from '../../../common/runtime.ts'

const firstNoticeMs = 20_000

/** Returns a function to call between two checks. It pauses, and logs `what` is awaited once a minute. */
export function waitingFor(what: string, runtime: Runtime, logger: Logger): () => Promise<void> {
  const startedMs = runtime.monotonicMs()
  let noticeMs = firstNoticeMs
  return async () => {
    const waitedMs = runtime.monotonicMs() - startedMs
    if (waitedMs >= noticeMs) {
      logger.warn(`still waiting for ${what}`)
      noticeMs = waitedMs + minuteMs
    }
    await sleep(runtime, waitedMs < 2000 ? 10 : 250)
  }
}
