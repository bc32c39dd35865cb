/**
 * The name with which the probe greets mail servers. The return domain fits only an own inbox. An account's
 * domain is its provider's, and Spamhaus lists addresses that say `EHLO gmail.com`.
 */
import { createDnsClient, type DnsClient } from '../../common/dns/client.ts'
import { lookUpReverse } from '../../common/dns/reverse.ts'
import { hourMs, minuteMs } from '../../common/durations.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { createAddressPolicy, scopeOf } from '../../common/smtp/address-policy.ts'
import { isHostName } from '../../common/smtp/mx.ts'
import { machineName } from '../../common/smtp/submit.ts'
import type { ProbeConfig } from '../config.ts'
import { interfaceAddresses, sendingAddresses } from './addresses.ts'

type Config = Pick<ProbeConfig, 'returnAddress' | 'inbox' | 'dnsServers' | 'allowTargets'>
type Host = { addresses: readonly string[]; name: string | undefined }

const ownDomainOf = ({ returnAddress, inbox }: Config): string | undefined =>
  returnAddress !== undefined && inbox?.kind === 'smtp' ? domainOf(returnAddress) : undefined

/** Undefined if the host has no name in DNS. The session then uses its address. Never rejects. */
export async function findHeloName(
  config: Config,
  runtime: Runtime,
  signal: AbortSignal,
): Promise<string | undefined> {
  const ownDomain = ownDomainOf(config)
  if (ownDomain !== undefined) return ownDomain
  const dns = createDnsClient({ runtime, servers: config.dnsServers, signal, lookupsMax: 30 })
  const addresses = sendingAddresses(interfaceAddresses(), [], createAddressPolicy(config.allowTargets))
  return await lookUpHostName({ addresses, name: machineName() }, dns)
}

/** Behind NAT no interface has the public address, so the host's own name is tried too. */
export async function lookUpHostName({ addresses, name }: Host, dns: DnsClient): Promise<string | undefined> {
  const reversed = await Promise.all(addresses.map((address) => lookUpReverse(address, dns)))
  const confirmed = reversed.find((one) => one.status === 'confirmed' && isHostName(one.name))?.name
  if (confirmed || name === undefined) return confirmed ?? undefined
  const answer = await dns.ask(name, 'A')
  return answer.status === 'found' && answer.records.some((one) => scopeOf(one) === 'internet')
    ? name
    : undefined
}

/** Keeps the name current. A look-up that finds none changes nothing, because DNS may be down. */
export function watchHeloName(
  config: Config,
  runtime: Runtime,
  signal: AbortSignal,
): () => string | undefined {
  let name = ownDomainOf(config)
  let cancel = (): void => {}
  const look = async (): Promise<void> => {
    name = (await findHeloName(config, runtime, signal)) ?? name
    if (!signal.aborted)
      cancel = runtime.setTimer(name === undefined ? 5 * minuteMs : hourMs, () => void look())
  }
  signal.addEventListener('abort', () => cancel())
  if (name === undefined) void look()
  return () => name
}
