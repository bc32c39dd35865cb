/** Whether a domain lets an address send its mail (RFC 7208), for the records that one writes for a probe. */
import { BlockList, isIPv6 } from 'node:net'

/** Each is empty where DNS has nothing. */
export type SpfRecords = Record<'texts' | 'addresses' | 'exchangers', (name: string) => Promise<string[]>>

/** `unknown`: it depends on macros, `ptr` or `exists`. */
export type SpfVerdict = 'pass' | 'fail' | 'none' | 'invalid' | 'unknown'

/** §4.6.4 */
const lookupsMax = 10
const termPattern = /^([-+~?]?)(all|ip4|ip6|a|mx|include)(?::([^/%]+))?(?:\/(\d+))?(?:\/\/(\d+))?$/

export async function checkSpf(
  domain: string,
  ip: string,
  dns: SpfRecords,
  spent = { lookups: 0 },
): Promise<SpfVerdict> {
  const [record, second] = (await dns.texts(domain)).filter((text) => /^v=spf1( |$)/i.test(text))
  if (record === undefined) return 'none'
  if (second !== undefined) return 'invalid'
  const terms = record.toLowerCase().trim().split(/ +/).slice(1)
  // A redirect counts last, and passes whom an include would pass.
  const redirects = terms
    .filter((term) => term.startsWith('redirect='))
    .map((term) => `include:${term.slice(9)}`)
  for (const term of [...terms.filter((term) => !term.includes('=')), ...redirects]) {
    const verdict = await checkTerm(term, domain, ip, dns, spent)
    if (verdict === 'pass') return /^[-~?]/.test(term) ? 'fail' : 'pass'
    if (verdict !== 'fail') return verdict === 'none' ? 'invalid' : verdict
  }
  return 'fail'
}

async function checkTerm(
  term: string,
  domain: string,
  ip: string,
  dns: SpfRecords,
  spent: { lookups: number },
): Promise<SpfVerdict> {
  const [, , kind, name = domain, bits, bits6] = termPattern.exec(term) ?? []
  if (kind === undefined) return 'unknown'
  if (kind === 'all') return 'pass'
  if (kind.startsWith('ip')) return among([name], bits, ip)
  if (++spent.lookups > lookupsMax) return 'invalid'
  if (kind === 'include') return await checkSpf(name, ip, dns, spent)
  const hosts = kind === 'a' ? [name] : await dns.exchangers(name)
  return among((await Promise.all(hosts.map(dns.addresses))).flat(), isIPv6(ip) ? bits6 : bits, ip)
}

function among(networks: string[], bits: string | undefined, ip: string): SpfVerdict {
  const [family, allBits] = isIPv6(ip) ? (['ipv6', 128] as const) : (['ipv4', 32] as const)
  const list = new BlockList()
  try {
    for (const network of networks)
      if (isIPv6(network) === isIPv6(ip)) list.addSubnet(network, Number(bits ?? allBits), family)
  } catch {
    return 'invalid'
  }
  return list.check(ip, family) ? 'pass' : 'fail'
}
