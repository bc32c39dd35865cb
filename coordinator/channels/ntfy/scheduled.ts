/**
 * A scheduled message that can be replaced and cancelled. It is posted to /TOPIC/SEQUENCE_ID, which came
 * with ntfy 2.16. An older server answers 404 and stores nothing, whereas it would ignore a sequence ID in a
 * header or in JSON, and deliver every copy. So each request is its own test of the server's version.
 *
 * Nothing here throws, or passes on the server's words, which may quote the topic.
 */
import { Type } from 'typebox'
import { isMailscoutError } from '../../../common/errors.ts'
import type { DeadHostText } from '../../core/notifications/dead-host-text.ts'
import type { DeadHostOutcome } from '../../core/operations/dead-host.ts'
import type { Destination } from '../channel.ts'
import { type Answer, type ExchangeOptions, exchange } from '../http/exchange.ts'
import type { HttpRequest } from '../http/request.ts'
import { outcomeOf, parsed } from '../http/verdict.ts'
import { styles } from './render.ts'
import { topicOf } from './topic.ts'

const Stored = Type.Object({
  sequence_id: Type.String(),
  time: Type.Number(),
  expires: Type.Optional(Type.Number()),
})
const Refusal = Type.Object({ code: Type.Number() })
const Account = Type.Object({
  limits: Type.Object({ messages: Type.Number() }),
  stats: Type.Object({ messages_remaining: Type.Number() }),
})
const dailyLimitCode = 42908

type Request = Omit<HttpRequest, 'url'>

function ask(to: Destination, path: string, request: Request, way: ExchangeOptions): Promise<Answer> {
  const { root: url, login } = topicOf(to)
  url.pathname += path
  return exchange('ntfy', { ...request, url, headers: { ...request.headers, ...login } }, way)
}

/** What is left of today's messages, after those of all topics and customers. Null if the server hides it. */
export async function readAllowance(to: Destination, way: ExchangeOptions) {
  const answer = await ask(to, 'v1/account', { method: 'GET', headers: {} }, way).catch(() => undefined)
  const account = answer && parsed(Account, answer)
  return account ? { limit: account.limits.messages, remaining: account.stats.messages_remaining } : null
}

export function schedule(
  to: Destination,
  { id, delayMs, title, body }: DeadHostText & { id: string; delayMs: number },
  way: ExchangeOptions,
): Promise<DeadHostOutcome> {
  const headers = {
    'content-type': 'text/plain; charset=utf-8',
    // Relative, so that the two clocks need not agree.
    'x-delay': `${Math.round(delayMs / 1000)}s`,
    // RFC 2047, because a host name need not be ASCII.
    'x-title': `=?UTF-8?B?${Buffer.from(title).toString('base64')}?=`,
    'x-priority': String(styles.alert.priority),
    'x-tags': styles.alert.tags.join(),
  }
  return change(to, id, { method: 'POST', headers, body }, way, ({ time, expires = time }) =>
    // A server without a cache accepts the message, and keeps it for no time at all.
    expires > time ? { effect: 'scheduled', problem: null } : { effect: 'cancelled', problem: 'no_cache' },
  )
}

export const cancel = (to: Destination, id: string, way: ExchangeOptions): Promise<DeadHostOutcome> =>
  change(to, id, { method: 'DELETE', headers: {} }, way, () => ({ effect: 'cancelled', problem: null }))

async function change(
  to: Destination,
  id: string,
  request: Request,
  way: ExchangeOptions,
  conclude: (stored: Type.Static<typeof Stored>) => DeadHostOutcome,
): Promise<DeadHostOutcome> {
  try {
    const answer = await ask(to, `${topicOf(to).topic}/${id}`, request, way)
    const stored = parsed(Stored, answer)
    return answer.status === 200 && stored?.sequence_id === id ? conclude(stored) : failureOf(answer)
  } catch (error) {
    const isSent = isMailscoutError(error, 'GATEWAY_OUTCOME_UNKNOWN')
    return { effect: isSent ? 'unknown' : 'none', problem: 'unreachable' }
  }
}

function failureOf(answer: Answer): DeadHostOutcome {
  if (answer.status === 404) return { effect: 'none', problem: 'old_server' }
  if (parsed(Refusal, answer)?.code === dailyLimitCode) return { effect: 'none', problem: 'allowance' }
  const outcome = outcomeOf(answer.status)
  if (outcome === 'refused') return { effect: 'none', problem: 'refused' }
  return { effect: outcome === 'unavailable' ? 'none' : 'unknown', problem: 'unreachable' }
}
