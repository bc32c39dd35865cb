/** The servers of the forward mailbox, by which a bounce shows whether one of them has refused. */
import { minuteMs } from '../../common/durations.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type MailResolver, resolveMailHosts } from '../../common/smtp/mx.ts'
import type { ForwardMailbox } from '../../common/wire/assignment.ts'

/** `exchangers`: the names and IP addresses of its MX hosts, or none if DNS did not answer. */
export type MailboxServers = Pick<ForwardMailbox, 'address' | 'host'> & { exchangers: readonly string[] }

const keptMs = 5 * minuteMs

/** The function never rejects. It is called only for bounces, which share one look-up. */
export function mailboxServers(
  runtime: Runtime,
  resolver: MailResolver,
  current: () => ForwardMailbox | undefined,
) {
  let known: { address: string; untilMs: number; exchangers: Promise<string[]> } | undefined
  const lookUp = async (address: string): Promise<string[]> => {
    const hosts = await resolveMailHosts(domainOf(address), resolver, runtime).catch(() => [])
    return hosts.flatMap(({ host, addresses }) => [
      host.toLowerCase(),
      ...addresses.map((one) => one.address),
    ])
  }
  return async (): Promise<MailboxServers | undefined> => {
    const mailbox = current()
    if (mailbox === undefined) return undefined
    const { address, host } = mailbox
    if (known?.address !== address || known.untilMs <= runtime.monotonicMs())
      known = { address, untilMs: runtime.monotonicMs() + keptMs, exchangers: lookUp(address) }
    return { address, host, exchangers: await known.exchangers }
  }
}
