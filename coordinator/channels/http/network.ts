/** How the coordinator reaches other servers by HTTP, and which addresses a customer's URL may lead to. */
import { isIP } from 'node:net'
import { hostOf, noProxies, type Proxies, portOf } from '../../../common/http/proxies.ts'
import { isLocalhost } from '../../../common/http/resolve.ts'
import {
  type AddressPolicy,
  classifyAddress,
  createAddressPolicy,
  mailPorts,
} from '../../../common/smtp/address-policy.ts'

export type Network = {
  readonly proxies: Proxies
  /** The coordinator's MAILSCOUT_ALLOW_TARGETS, or the stored networks for destinations. */
  readonly targets: AddressPolicy
  /** Resolvers for customers' host names. Defaults to the system's. */
  readonly nameServers?: readonly string[]
}

export const directNetwork: Network = { proxies: noProxies, targets: createAddressPolicy() }

/** Why a customer's URL may not lead to this address, or null if it may. */
export function addressError(address: string, port: number, { targets }: Network): string | null {
  const found = classifyAddress(address, targets)
  if (found.kind === 'allowed') return null
  if (found.kind === 'forbidden')
    return `${address} is ${found.name}, which MAILSCOUT_ALLOW_TARGETS cannot allow`
  const remedy =
    'the operator can allow it under Settings > Private networks for alerts, or with MAILSCOUT_ALLOW_TARGETS'
  if (found.kind === 'private') return `${address} is not a public address (${found.name}); ${remedy}`
  // Self-hosted services use any port, but HTTP sent to a mail server would get the coordinator blocklisted.
  return mailPorts.has(port) ? `port ${port} is a mail port; ${remedy}` : null
}

/** Checks the host without DNS, when a URL is saved. The address is checked again on sending. */
export function literalHostError(url: URL | string, network: Network): string | null {
  const parsed = new URL(url)
  const host = hostOf(parsed)
  const errorOf = (address: string) => addressError(address, portOf(parsed), network)
  if (isLocalhost(host)) return errorOf('::1') && errorOf('127.0.0.1')
  return isIP(host) === 0 ? null : errorOf(host)
}
