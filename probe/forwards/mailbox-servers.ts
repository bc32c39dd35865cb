/** The servers of the forward mailbox, by which a bounce shows whether one of them has refused. */
import { hourMs, minuteMs, secondMs } from '../../common/durations.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type MailResolver, resolveMailHosts } from '../../common/smtp/mx.ts'
import type { ForwardMailbox } from '../../common/wire/assignment.ts'

/** `exchangers`: the names and IP addresses of its MX hosts, or none if DNS did not answer. */
export type MailboxServers = Pick<ForwardMailbox, 'address' | 'host'> & { exchangers: readonly string[] }

const keptMs = 5 * minuteMs
/** Counted from the failure, so that a row of bounces does not wait for one timeout each. */
const retryMs = 5 * secondMs
/** While look-ups fail, an answer serves up to this age. An older one might blame the wrong server. */
const staleMsMax = hourMs

/** The function never rejects. It is called only for bounces, which share one look-up. */
export function mailboxServers(
  runtime: Runtime,
  resolver: MailResolver,
  current: () => ForwardMailbox | undefined,
) {
  let known: { address: string; exchangers: () => Promise<string[]> } | undefined
  return async (): Promise<MailboxServers | undefined> => {
    const mailbox = current()
    if (mailbox === undefined) return undefined
    const { address, host } = mailbox
    if (known?.address !== address)
      known = { address, exchangers: cachedExchangers(runtime, resolver, domainOf(address)) }
    return { address, host, exchangers: await known.exchangers() }
  }
}

function cachedExchangers(runtime: Runtime, resolver: MailResolver, domain: string) {
  let answer: { exchangers: string[]; atMs: number } | undefined
  let running: Promise<void> | undefined
  let dueMs = Number.NEGATIVE_INFINITY
  async function lookUp(): Promise<void> {
    const hosts = await resolveMailHosts(domain, resolver, runtime).catch(() => [])
    const exchangers = hosts.flatMap(({ host, addresses }) => [
      host.toLowerCase(),
      ...addresses.map((one) => one.address),
    ])
    const atMs = runtime.monotonicMs()
    if (hosts.length > 0) answer = { exchangers, atMs }
    dueMs = atMs + (hosts.length > 0 ? keptMs : retryMs)
    running = undefined
  }
  return async (): Promise<string[]> => {
    if (runtime.monotonicMs() >= dueMs) running ??= lookUp()
    await running
    return answer !== undefined && runtime.monotonicMs() - answer.atMs < staleMsMax ? answer.exchangers : []
  }
}
