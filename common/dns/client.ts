/**
 * A DNS client for one run of checks, with a cache and a budget of look-ups. Node's own resolver neither
 * shows the AD bit nor sets CD, and DANE and the DNSSEC check need both.
 */
import { Resolver } from 'node:dns/promises'
import { setMaxListeners } from 'node:events'
import { dnsQueryMsMax } from '../limits.ts'
import type { Runtime } from '../runtime.ts'
import { exchange, type Question } from './exchange.ts'
import {
  answerOf,
  type DnsAnswer,
  type DnsFailure,
  failed,
  isDnsName,
  normalName,
  type RecordData,
  type RecordType,
} from './records.ts'

export type AskOptions = {
  /** The CD bit: answer even if DNSSEC validation fails. */
  checkingDisabled?: boolean
  /** Bypass our cache. */
  fresh?: boolean
}

export type DnsClient = {
  /** Never rejects. */
  ask<T extends RecordType>(name: string, type: T, options?: AskOptions): Promise<DnsAnswer<RecordData[T]>>
}

export type DnsClientOptions = {
  runtime: Runtime
  /** `ADDRESS`, `ADDRESS:PORT` or `[ADDRESS]:PORT`. Empty means the system's resolvers. */
  servers: readonly string[]
  /** Ends every look-up as `aborted`. */
  signal: AbortSignal
  /** Further look-ups fail as `budget`. Answers from the cache are free. */
  lookupsMax: number
  /** Per attempt. */
  timeoutMs?: number
}

const triesMax = 3

export function createDnsClient(options: DnsClientOptions): DnsClient {
  const { runtime, lookupsMax, timeoutMs = dnsQueryMsMax } = options
  const servers = options.servers.length > 0 ? options.servers : new Resolver().getServers()
  // Each pending query listens for the abort, and Node warns about more than ten listeners.
  const signal = AbortSignal.any([options.signal])
  setMaxListeners(0, signal)
  const cache = new Map<string, Promise<DnsAnswer<unknown>>>()
  let lookups = 0
  /** The server that answered last goes first, so that a dead one costs its time-out only once. */
  let preferred = 0

  async function lookUp(question: Question): Promise<DnsAnswer<unknown>> {
    const { name, type } = question
    if (!isDnsName(name)) return { status: 'no_name', records: [], secure: false, canonicalName: name }
    if (++lookups > lookupsMax) return failed('budget')
    let reason: DnsFailure = 'unreachable'
    for (let tries = 0, at = preferred; tries < triesMax; tries++, at = (at + 1) % servers.length) {
      const server = servers[at]
      if (server === undefined) break
      const response = await exchange(server, question, { runtime, timeoutMs, signal }).catch(
        (): DnsFailure => 'unreachable',
      )
      const answer = typeof response === 'string' ? failed(response) : answerOf(response, name, type, server)
      if (answer.status !== 'failed') {
        preferred = at
        return answer
      }
      reason = answer.reason
      // SERVFAIL is final: a second resolver that does not validate would hide broken DNSSEC.
      if (reason === 'servfail' || reason === 'aborted') break
      if (reason !== 'timeout' && tries + 1 >= servers.length) break
    }
    return failed(reason)
  }

  return {
    ask<T extends RecordType>(asked: string, type: T, how: AskOptions = {}) {
      const { checkingDisabled = false, fresh = false } = how
      const name = normalName(asked)
      const key = `${type} ${checkingDisabled} ${name}`
      const answer = (fresh ? undefined : cache.get(key)) ?? lookUp({ name, type, checkingDisabled })
      if (lookups <= lookupsMax) cache.set(key, answer)
      return answer as Promise<DnsAnswer<RecordData[T]>>
    },
  }
}
