/** The addresses of a server that the operator has named. Its customers may each use another name for it. */
import { isIPv6, SocketAddress } from 'node:net'
import { resolveHost } from '../../../common/http/resolve.ts'

/** A deploy script is waiting. */
const lookupMsMax = 5000

/** An IPv6 address has many notations, and tests report the shortest. */
export const canonicalServer = (server: string): string =>
  isIPv6(server) ? new SocketAddress({ address: server, family: 'ipv6' }).address : server

/** Empty if DNS has no answer. The name alone may still match monitors. */
export const addressesOf = (server: string, dnsServers: readonly string[] = []): Promise<string[]> =>
  resolveHost(server, {
    signal: AbortSignal.timeout(lookupMsMax),
    nameServers: dnsServers.length > 0 ? dnsServers : undefined,
  }).catch(() => [])
