/** How the coordinator reaches other servers by HTTP, and which addresses a customer's URL may lead to. */

import { isIP } from 'node:net'
import { hostOf, noProxies, type Proxies, portOf } from '../../../common/http/proxies.ts'
import { isLocalhost, localAddresses, resolveHost } from '../../../common/http/resolve.ts'
import {
  type AddressPolicy,
  classifyAddress,
  createAddressPolicy,
  mailPorts,
  unmapped,
} from '../../../common/smtp/address-policy.ts'
import { notPublic, type PrivateAddress } from '../../core/text/field-errors.ts'

export type Network = {
  readonly proxies: Proxies
  /** The coordinator's MAILSCOUT_ALLOW_TARGETS, or the stored networks for destinations. */
  readonly targets: AddressPolicy
  /** Resolvers for customers' host names. Defaults to the system's. */
  readonly nameServers?: readonly string[]
}

export const directNetwork: Network = { proxies: noProxies, targets: createAddressPolicy() }

/** Why a customer's URL may not lead to this address, or null if it may. Customers read it. */
export function addressError(address: string, port: number, { targets }: Network): string | null {
  const found = classifyAddress(address, targets)
  if (found.kind === 'allowed') return null
  if (found.kind === 'forbidden') return `${address} is ${found.name}, which cannot be allowed`
  const unlisted = 'is not among the networks allowed for alerts'
  if (found.kind === 'private') return `${notPublic({ address, range: found.name })}, and ${unlisted}`
  // Self-hosted services use any port, but HTTP sent to a mail server would get the coordinator blocklisted.
  return mailPorts.has(port) ? `port ${port} is a mail port, and ${address} ${unlisted}` : null
}

export type Refusal = {
  reason: string
  /** The addresses whose listing would lift the refusal. Empty if that should not be offered. */
  allowable: string[]
  /** What `reason` is about, if that is a private address. */
  private?: PrivateAddress | undefined
}

/** Why a URL whose host has these addresses may not be requested, or null if it may. */
export function refusalOf(url: URL, addresses: readonly string[], network: Network): Refusal | null {
  const refused = addresses.flatMap((address) => {
    const reason = addressError(address, portOf(url), network)
    return reason === null ? [] : [{ address, reason }]
  })
  const [first] = refused
  if (first === undefined) return null
  const found = classifyAddress(first.address, network.targets)
  const refusal = {
    reason: first.reason,
    private: found.kind === 'private' ? { address: first.address, range: found.name } : undefined,
  }
  // `localhost` has an IPv4 and an IPv6 address. Allowing either one is enough for the name to work.
  if (isLocalhost(hostOf(url)))
    return refused.length < addresses.length ? null : { ...refusal, allowable: [first.address] }
  const lasting = refused.find(({ address }) => classifyAddress(address, network.targets).kind !== 'private')
  if (lasting !== undefined) return { reason: lasting.reason, allowable: [] }
  // A policy sees ::ffff:10.0.0.1 as 10.0.0.1, so listing the former would change nothing.
  return { ...refusal, allowable: [...new Set(refused.map(({ address }) => unmapped(address)))] }
}

/** Checks the host without DNS, when a URL is saved. The address is checked again on sending. */
export function literalRefusal(url: URL | string, network: Network): Refusal | null {
  const parsed = new URL(url)
  const host = hostOf(parsed)
  return isLocalhost(host) || isIP(host) !== 0 ? refusalOf(parsed, localAddresses(host), network) : null
}

const lookupMsMax = 2000

/** Checks the host with DNS. A name that does not resolve passes, because it may be set up later. */
export async function resolvedRefusal(url: URL, network: Network): Promise<Refusal | null> {
  const options = { signal: AbortSignal.timeout(lookupMsMax), nameServers: network.nameServers }
  return refusalOf(url, await resolveHost(hostOf(url), options).catch(() => []), network)
}
