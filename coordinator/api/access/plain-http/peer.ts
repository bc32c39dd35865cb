/** Who may use a session or a key. Only the socket's peer counts, because anybody can write a header. */
import { BlockList } from 'node:net'
import { type Network, parseNetwork, scopeOf } from '../../../../common/smtp/address-policy.ts'
import type { TrustedProxies } from '../../../settings/trusted-proxies.ts'
import { familyOf, readAddress } from '../../client-address.ts'

export type PeerRules = { trustedProxies: TrustedProxies; allowHttpFrom: readonly Network[] }

/** `links`: those of this host. Most peers pass before they are needed. */
export function maySignInFrom(peer: string, rules: PeerRules, links: () => readonly Network[]): boolean {
  const address = readAddress(peer)
  if (address === undefined) return false
  return (
    scopeOf(address) !== 'internet' ||
    rules.trustedProxies.networks.check(address, familyOf(address)) ||
    isWithin(rules.allowHttpFrom, address) ||
    isWithin(links(), address)
  )
}

/** From the interfaces' addresses. DHCPv6 assigns a /128, but its link is still a /64 (RFC 4291 §2.5.4). */
export const linksOf = (cidrs: readonly (string | null)[]): Network[] =>
  cidrs
    .flatMap((cidr) => parseNetwork(cidr ?? '') ?? [])
    .map((link) => ({ ...link, prefix: Math.min(link.prefix, 64) }))

function isWithin(networks: readonly Network[], address: string): boolean {
  const family = familyOf(address)
  const list = new BlockList()
  // Otherwise `::/0` would also match every IPv4 address.
  for (const one of networks) if (one.family === family) list.addSubnet(one.address, one.prefix, family)
  return list.check(address, family)
}
