/** MAILSCOUT_TRUSTED_PROXIES: the reverse proxies that may name a client in X-Forwarded-For. */
import { BlockList } from 'node:net'
import { parseNetwork } from '../../common/smtp/address-policy.ts'

export type TrustedProxies = {
  networks: BlockList
  /** How many proxies in a row are believed. */
  hopsMax: number
}

/**
 * A proxy on the same host, in a container network or on the LAN. Only one hop is believed, because the
 * private address before it may be a client, which has then written the rest of the header itself.
 */
export const defaultProxies: TrustedProxies = {
  networks: listOf(['127.0.0.0/8', '10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '::1', 'fc00::/7']),
  hopsMax: 1,
}

/** Throws an error whose message completes the sentence "NAME …". */
export function parseTrustedProxies(text: string): TrustedProxies {
  const entries = /^(none|off)$/i.test(text) ? [] : (text.match(/[^\s,;]+/g) ?? [])
  return { networks: listOf(entries), hopsMax: Number.POSITIVE_INFINITY }
}

function listOf(entries: readonly string[]): BlockList {
  const list = new BlockList()
  for (const entry of entries) {
    const network = parseNetwork(entry)
    if (network === undefined)
      throw new Error(
        `must be none, or addresses and networks like 127.0.0.1, 10.1.0.0/16, not ${JSON.stringify(entry)}`,
      )
    if (network.prefix === 0)
      throw new Error(`contains ${entry}, so any client could choose its address: list only your proxies`)
    list.addSubnet(network.address, network.prefix, network.family)
  }
  return list
}
