/**
 * Resolves user-supplied host names. `dns.lookup` blocks one of libuv's four threads until the name server
 * answers, and cannot be cancelled, so a few names that hang would delay every other lookup.
 */
import { Resolver } from 'node:dns/promises'
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { dnsQueryMsMax } from '../limits.ts'

const resolverOptions = { timeout: dnsQueryMsMax, tries: 2 }

export const isLocalhost = (host: string): boolean => host === 'localhost' || host.endsWith('.localhost')

export function localAddresses(host: string): string[] {
  if (isIP(host) !== 0) return [host]
  return isLocalhost(host) ? ['127.0.0.1', '::1'] : addressesInHostsFile(readHostsFile(), host)
}

/** Returns at least one address, IPv4 first. `nameServers` defaults to the system's. */
export async function resolveHost(
  host: string,
  { signal, nameServers }: { signal: AbortSignal; nameServers?: readonly string[] | undefined },
): Promise<string[]> {
  const local = localAddresses(host)
  if (local.length > 0) return local
  signal.throwIfAborted()
  // A separate resolver, because `cancel` ends all of a resolver's queries.
  const resolver = new Resolver(resolverOptions)
  if (nameServers !== undefined) resolver.setServers(nameServers)
  const cancel = () => resolver.cancel()
  signal.addEventListener('abort', cancel, { once: true })
  const answers = await Promise.allSettled([resolver.resolve4(host), resolver.resolve6(host)])
  signal.removeEventListener('abort', cancel)
  signal.throwIfAborted()
  const addresses = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
  if (addresses.length > 0) return addresses
  const [first] = answers
  const code = (first.status === 'rejected' && (first.reason as NodeJS.ErrnoException).code) || 'ENODATA'
  throw Object.assign(new Error(`the DNS lookup of ${host} failed (${code})`), { code })
}

export function addressesInHostsFile(text: string, host: string): string[] {
  return text.split('\n').flatMap((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/)
    return isIP(address) !== 0 && names.includes(host) ? [address] : []
  })
}

function readHostsFile(): string {
  try {
    return readFileSync('/etc/hosts', 'utf8')
  } catch {
    return ''
  }
}
