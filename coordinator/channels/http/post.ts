/** One request to a channel's provider, and what its response means. */
import { errorMessage, isMailscoutError } from '../../../common/errors.ts'
import type { SendOptions, Sent } from '../channel.ts'
import { hasErrorInBody, isWebPage } from './error-in-body.ts'
import { type Answer, exchange } from './exchange.ts'
import type { HttpRequest } from './request.ts'

/** Extracts provider-specific details from a response. They override the defaults for its status. */
export type ResponseReader = (answer: Answer) => Partial<Sent> | undefined

export const postJson = (url: URL | string, value: unknown, headers = {}): HttpRequest => ({
  url: new URL(url),
  method: 'POST',
  headers: { 'content-type': 'application/json', ...headers },
  body: JSON.stringify(value),
})

export async function post(
  name: string,
  request: HttpRequest,
  { runtime, outlets, isCustomers }: SendOptions,
  read?: ResponseReader,
): Promise<Sent> {
  try {
    const answer = await exchange(name, request, { runtime, network: outlets.network, isCustomers })
    return { ...usualMeaning(answer), retryAfterMs: answer.retryAfterMs, ...read?.(answer) }
  } catch (error) {
    // A name that resolves to a forbidden address may be corrected during the outage.
    const isUnsent =
      isMailscoutError(error, 'GATEWAY_UNAVAILABLE') || isMailscoutError(error, 'GATEWAY_REFUSED')
    return { outcome: isUnsent ? 'unavailable' : 'unknown', said: errorMessage(error) }
  }
}

function usualMeaning(answer: Answer): Sent {
  const { status, body } = answer
  const refused = (text: string): Sent => ({ outcome: 'refused', said: `${status} ${text}` })
  if (status >= 300 && status < 400) return refused('redirects are not followed: use the final URL')
  const outcome = outcomeOf(status)
  if (outcome === 'accepted' && isWebPage(answer)) return refused('with a web page: check the URL')
  if (outcome === 'accepted' && hasErrorInBody(answer)) return refused(body)
  return { outcome, said: `${status} ${body}`, ...(status === 413 && { cause: 'content' }) }
}

/** Includes 401, 403 and 404, because a token or a proxy may be corrected during the outage. */
const statusesToRetry: readonly number[] = [401, 403, 404, 407, 408, 425, 429, 502, 503]

export function outcomeOf(status: number): Sent['outcome'] {
  if (status >= 200 && status < 300) return 'accepted'
  if (status === 410) return 'gone'
  if (statusesToRetry.includes(status)) return 'unavailable'
  return status >= 500 ? 'unknown' : 'refused'
}
