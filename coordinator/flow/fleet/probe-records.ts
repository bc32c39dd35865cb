/** Looks up a probe's DNS records (core/fleet/probe-records.ts). It never connects to the hosts in them. */
import type { Resolver } from 'node:dns/promises'
import { isIPv6 } from 'node:net'
import { checkSenderSpf } from '../../../common/deliverability/sender-spf.ts'
import { createDnsAsker, isNegativeAnswer } from '../../../common/dns/resolver.ts'
import { ipv6Groups } from '../../../common/smtp/address-policy.ts'
import { mailHostsMax } from '../../../common/smtp/mx.ts'
import type { Answers } from '../../core/fleet/probe-records.ts'

/** A chain of slow lookups must end before the request does. */
const lookupsMsMax = 12_000

/** `given`: the probe's IP address, if it is known. Never rejects. */
export async function lookUpRecords(
  domain: string,
  given: string | undefined,
  servers: readonly string[],
): Promise<Answers> {
  const askDns = createDnsAsker(servers)
  const deadline = AbortSignal.timeout(lookupsMsMax)
  /** Returns an empty list if there is no such record. Rejects if DNS does not answer. */
  const ask = async <T>(lookUp: (resolver: Resolver) => Promise<T[]>): Promise<T[]> => {
    deadline.throwIfAborted()
    return await askDns(lookUp).catch((error: unknown) =>
      isNegativeAnswer(error) ? [] : Promise.reject(error),
    )
  }
  const dns = {
    resolve: (name: string, type: string) => askDns((resolver) => resolver.resolve(name, type)),
    exchangers: async (name: string) =>
      (await ask((resolver) => resolver.resolveMx(name))).map(({ exchange }) => exchange),
    addresses: async (name: string) =>
      (
        await Promise.all([
          ask((resolver) => resolver.resolve4(name)),
          ask((resolver) => resolver.resolve6(name)),
        ])
      ).flat(),
  }
  const withAddresses = (hosts: string[]) =>
    Promise.all(
      hosts
        .slice(0, mailHostsMax)
        .map(async (host) => ({ host, addresses: host === '' ? [] : await dns.addresses(host) })),
    )
  const orNull = <T>(answer: Promise<T>) => answer.catch(() => null)

  const addresses = await orNull(dns.addresses(domain))
  const address = given ?? addresses?.[0] ?? null
  const [exchangers, spf, pointers] = await Promise.all([
    orNull(dns.exchangers(domain).then(withAddresses)),
    // Any address is enough to check that a valid record exists.
    orNull(checkSenderSpf(domain, address ?? '0.0.0.0', dns)),
    address === null
      ? null
      : orNull(ask((resolver) => resolver.resolvePtr(reverseName(address))).then(withAddresses)),
  ])
  return { domain, address, addresses, exchangers, spf, pointers }
}

/** `Resolver.reverse` also reads this machine's hosts file, which mail servers elsewhere do not have. */
function reverseName(address: string): string {
  if (!isIPv6(address)) return `${address.split('.').reverse().join('.')}.in-addr.arpa`
  const digits = ipv6Groups(address).flatMap((group) => [...group.toString(16).padStart(4, '0')])
  return `${digits.reverse().join('.')}.ip6.arpa`
}
