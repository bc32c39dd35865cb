/** Requests the heartbeat URL, so that an outside service notices when the requests stop. */
import { minuteMs } from '../../../common/durations.ts'
import { isMailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { type ExchangeOptions, exchange } from '../../channels/http/exchange.ts'
import type { LiveSettings } from '../../channels/live-settings.ts'

/** Call the returned function whenever alerts could be sent. It makes one request a minute. */
export function heartbeatTo(
  settings: Pick<LiveSettings, 'heartbeat' | 'network'>,
  runtime: Runtime,
  logger: Logger,
): () => Promise<void> {
  let dueMs = Number.NEGATIVE_INFINITY
  let lastUrl: string | undefined
  return async () => {
    const { heartbeat, network } = settings
    // Whoever has just entered a URL is waiting to see the first request arrive.
    if (heartbeat?.url !== lastUrl) dueMs = Number.NEGATIVE_INFINITY
    lastUrl = heartbeat?.url
    const nowMs = runtime.monotonicMs()
    if (heartbeat === null || nowMs < dueMs) return
    // Count from the due time, so that the interval does not drift beyond what the service expects.
    dueMs = (nowMs - dueMs < minuteMs / 2 ? dueMs : nowMs) + minuteMs
    const reason = await request(new URL(heartbeat.url), {
      runtime,
      network,
      isCustomers: heartbeat.isGuarded,
    })
    if (reason !== null) logger.warn({ reason }, 'the request to the heartbeat URL failed')
  }
}

/** The reason for a failure, or null. Omits error messages and responses, which may quote the secret URL. */
async function request(url: URL, options: ExchangeOptions): Promise<string | null> {
  try {
    const { status } = await exchange('heartbeat', { url, method: 'GET', headers: {} }, options)
    if (status >= 300 && status < 400) return `status ${status}; redirects are not followed`
    return status >= 200 && status < 300 ? null : `status ${status}`
  } catch (error) {
    if (isMailscoutError(error, 'GATEWAY_REFUSED')) return 'its address is not allowed'
    return (error as { cause?: { code?: string } }).cause?.code ?? 'timed out'
  }
}
