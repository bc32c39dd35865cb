/** Node's resolver, with a timeout that holds. */
import { Resolver } from 'node:dns/promises'
import { dnsQueryMsMax } from '../limits.ts'

/** Runs a query, and once more if it gets no definite answer. */
export type AskDns = <T>(query: (resolver: Resolver) => Promise<T>) => Promise<T>

/**
 * A resolver that has had a few quick answers ignores its timeout, and gives up within a second (c-ares
 * adapts to the latency). The second try therefore uses a new one, which also rereads the system's settings.
 * The first does not, because a used resolver knows which of several servers is dead.
 *
 * @param servers IP addresses, with a port where it is not 53 (`[::1]:5353`). Empty means the system's.
 * @param timeoutMs for each try and server.
 */
export function createDnsAsker(servers: readonly string[], timeoutMs = dnsQueryMsMax): AskDns {
  const create = (): Resolver => {
    const resolver = new Resolver({ timeout: timeoutMs, tries: 1 })
    if (servers.length > 0) resolver.setServers(servers)
    return resolver
  }
  let used = create()
  return async (query) => {
    try {
      return await query(used)
    } catch (error) {
      if (isNegativeAnswer(error)) throw error
      const fresh = create()
      const answer = await query(fresh)
      used = fresh
      return answer
    }
  }
}

/** True if the error is a definite negative answer from DNS. */
export const isNegativeAnswer = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && (error.code === 'ENOTFOUND' || error.code === 'ENODATA')
