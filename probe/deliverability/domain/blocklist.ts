/** Whether an address is on a DNS blocklist (RFC 5782). The zone may hold a key, so no detail names it. */
import { isIP } from 'node:net'
import { type CodeReading, listingText, readCodes } from '../../../common/deliverability/blocklist-codes.ts'
import type { DnsClient } from '../../../common/dns/client.ts'
import { minuteMs } from '../../../common/durations.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { type AddressPolicy, classifyAddress, ipv6Groups } from '../../../common/smtp/address-policy.ts'
import type { Blocklist, SendingAddress } from '../../../common/wire/deliverability.ts'
import { bad, failureText, good, unknown, type Verdict } from './verdict.ts'

export type BlocklistOptions = {
  runtime: Runtime
  dns: DnsClient
  dnsServers: readonly string[]
  policy: AddressPolicy
}
type Family = 4 | 6
/** `failed`: DNS gave no answer. */
type ListAnswer = CodeReading | { kind: 'failed'; reason: string }

/** RFC 5782 §5: every list contains `listed`, and none contains `unlisted`. */
const testPoints = {
  4: { listed: '127.0.0.2', unlisted: '127.0.0.1' },
  6: { listed: '::ffff:7f00:2', unlisted: '::ffff:7f00:1' },
}

const testedForMs = 5 * minuteMs
/** Caches test point results across all domains. An undefined `problem` means that the list works. */
const tested = new Map<string, { untilMs: number; problem: Verdict | undefined }>()

const unusable = (detail: string): Verdict => ({ status: 'unknown', code: 'blocklist_unusable', detail })

export async function checkBlocklist(
  { address: given, shared }: SendingAddress,
  list: Blocklist,
  options: BlocklistOptions,
): Promise<Verdict> {
  const address = given.replace(/^::ffff:(?=\d+\.)/, '')
  const found = classifyAddress(address, options.policy)
  if ('name' in found) return unknown(`${address} was not looked up, because it is ${found.name}.`)
  const family = isIP(address) === 6 ? 6 : 4
  const problem = await testList(list, family, options)
  if (problem !== undefined) return problem
  const answer = await ask(address, list, options.dns)
  if ('reason' in answer) return answer.kind === 'error' ? unusable(answer.reason) : unknown(answer.reason)
  const detail = listingText(address, list.name, answer)
  if (answer.kind === 'not_listed') return good(detail)
  // The list may have begun to list everything since its test was cached.
  const recent = await testList(list, family, options, { fresh: true })
  return recent ?? bad(shared ? 'listed_shared' : 'listed', detail)
}

async function testList(
  list: Blocklist,
  family: Family,
  { runtime, dns, dnsServers }: BlocklistOptions,
  { fresh = false } = {},
): Promise<Verdict | undefined> {
  const nowMs = runtime.monotonicMs()
  for (const [key, { untilMs }] of tested) if (untilMs <= nowMs) tested.delete(key)
  // A list may serve one resolver and refuse another.
  const key = JSON.stringify([list, family, dnsServers])
  const known = tested.get(key)
  if (known !== undefined && !fresh) return known.problem
  const points = testPoints[family]
  const answers = await Promise.all([ask(points.listed, list, dns), ask(points.unlisted, list, dns)])
  const problem = evaluateTestPoints(list.name, family, ...answers)
  if (answers.every(({ kind }) => kind !== 'failed'))
    tested.set(key, { untilMs: nowMs + testedForMs, problem })
  return problem
}

function evaluateTestPoints(name: string, family: Family, listed: ListAnswer, unlisted: ListAnswer) {
  const points = testPoints[family]
  if ('reason' in listed) return unusable(listed.reason)
  if ('reason' in unlisted) return unusable(unlisted.reason)
  if (unlisted.kind === 'listed')
    return unusable(`${name} lists the test address ${points.unlisted}, so it seems to list every address.`)
  // The test entry need not have one of the codes that count as a listing.
  if (listed.codes.some((code) => !unlisted.codes.includes(code))) return undefined
  const missing = `${name} does not list the test address ${points.listed}`
  return family === 6
    ? unknown(`${missing}, so it does not seem to cover IPv6.`)
    : unusable(`${missing}. It may be shut down, or refuse this resolver.`)
}

async function ask(address: string, list: Blocklist, dns: DnsClient): Promise<ListAnswer> {
  const answer = await dns.ask(`${reversed(address)}.${list.zone}`, 'A')
  if (answer.status !== 'failed') return readCodes(answer.records, list)
  return { kind: 'failed', reason: `The look-up in ${list.name} ${failureText[answer.reason]}.` }
}

/** §2.1, §2.4 */
function reversed(address: string): string {
  const parts =
    isIP(address) === 6
      ? ipv6Groups(address).flatMap((group) => [...group.toString(16).padStart(4, '0')])
      : address.split('.')
  return parts.reverse().join('.')
}
