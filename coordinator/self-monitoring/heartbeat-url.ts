/** Requests MAILSCOUT_HEARTBEAT_URL, so that an outside service notices when the requests stop. */
import { minuteMs } from '../../common/durations.ts'
import type { Logger } from '../../common/log.ts'
import { type ExchangeOptions, exchange } from '../channels/http/exchange.ts'

/** Call the returned function whenever alerts could be sent. It makes one request a minute. */
export function heartbeatTo(url: URL, options: ExchangeOptions, logger: Logger): () => Promise<void> {
  let dueMs = Number.NEGATIVE_INFINITY
  return async () => {
    const nowMs = options.runtime.monotonicMs()
    if (nowMs < dueMs) return
    // Count from the due time, so that the interval does not drift beyond what the service expects.
    dueMs = (nowMs - dueMs < minuteMs / 2 ? dueMs : nowMs) + minuteMs
    const reason = await request(url, options)
    if (reason !== null) logger.warn({ reason }, 'the request to MAILSCOUT_HEARTBEAT_URL failed')
  }
}

/** The reason for a failure, or null. Omits error messages and responses, which may quote the secret URL. */
async function request(url: URL, options: ExchangeOptions): Promise<string | null> {
  try {
    const { status } = await exchange('heartbeat', { url, method: 'GET', headers: {} }, options)
    if (status >= 300 && status < 400) return `status ${status}; redirects are not followed`
    return status >= 200 && status < 300 ? null : `status ${status}`
  } catch (error) {
    return (error as { cause?: { code?: string } }).cause?.code ?? 'timed out'
  }
}
