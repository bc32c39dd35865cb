/**
 * One HTTP request to a provider. An error says whether the request may have arrived. If it cannot have, the
 * next gateway is tried. Otherwise the message may be on its way.
 */
import { errorMessage, isMailscoutError, MailscoutError } from '../../../common/errors.ts'
import { ProxyError } from '../../../common/http/connect.ts'
import { hostOf, portOf } from '../../../common/http/proxies.ts'
import { resolveHost } from '../../../common/http/resolve.ts'
import { sendRequest } from '../../../common/http/send.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { addressError, type Network, refusalOf } from './network.ts'
import type { HttpRequest } from './request.ts'
import { retryAfterMs } from './retry-after.ts'

/** Two gateways that hang take 20 s, which is all that the maximum time to alert allows for failover. */
export const gatewayMsMax = 10_000
/** Responses are a line or a small JSON object. Longer ones are truncated. */
const usualBodyBytesMax = 64 * 1024

export type Answer = {
  status: number
  location: string
  body: string
  complete: boolean
  retryAfterMs: number | null
}

export type ExchangeOptions = {
  runtime: Runtime
  network: Network
  signal?: AbortSignal | undefined
  /** A customer chose the URL, so it may lead only to addresses that `addressError` accepts. */
  isCustomers?: boolean | undefined
  bodyBytesMax?: number
}

export async function exchange(
  name: string,
  request: HttpRequest,
  {
    runtime,
    network,
    signal: stopping,
    isCustomers = false,
    bodyBytesMax = usualBodyBytesMax,
  }: ExchangeOptions,
): Promise<Answer> {
  const ending = new AbortController()
  const { signal } = ending
  const cancelTimer = runtime.setTimer(gatewayMsMax, () =>
    ending.abort(new Error(`no response within ${gatewayMsMax / 1000} s`)),
  )
  const stop = () => ending.abort(new Error('aborted because the coordinator is stopping'))
  if (stopping?.aborted) stop()
  stopping?.addEventListener('abort', stop, { once: true })
  let isSent = false
  const onSending = () => {
    isSent = true
  }
  try {
    const addresses = isCustomers ? await permittedAddresses(request.url, network, signal) : undefined
    const options = { proxies: network.proxies, addresses, signal, bodyBytesMax, onSending }
    const { headers, ...response } = await sendRequest(request, options)
    const waitMs = retryAfterMs(headers['retry-after'], runtime.wallMs())
    return { ...response, location: headers.location ?? '', retryAfterMs: waitMs }
  } catch (error) {
    // The URL may contain a password, so the error quotes only its origin.
    const text = errorMessage(error) || (error as NodeJS.ErrnoException).code
    const message = `${name} (${request.url.origin}): ${text}`
    throw new MailscoutError(codeOf(error, isSent), message, { cause: error })
  } finally {
    cancelTimer()
    stopping?.removeEventListener('abort', stop)
  }
}

function codeOf(error: unknown, isSent: boolean) {
  if (isMailscoutError(error, 'GATEWAY_REFUSED')) return 'GATEWAY_REFUSED'
  return isSent && !(error instanceof ProxyError) ? 'GATEWAY_OUTCOME_UNKNOWN' : 'GATEWAY_UNAVAILABLE'
}

async function permittedAddresses(url: URL, network: Network, signal: AbortSignal): Promise<string[]> {
  const addresses = await resolveHost(hostOf(url), { signal, nameServers: network.nameServers })
  const refusal = refusalOf(url, addresses, network)
  if (refusal !== null) throw new MailscoutError('GATEWAY_REFUSED', refusal.reason)
  return addresses.filter((address) => addressError(address, portOf(url), network) === null)
}
