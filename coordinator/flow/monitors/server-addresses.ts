/** The addresses of a server that the operator has named. Its customers may each use another name for it. */
import { resolveHost } from '../../../common/http/resolve.ts'

/** A deploy script is waiting. */
const lookupMsMax = 5000

/** Empty if DNS has no answer. The name alone may still match monitors. */
export const addressesOf = (server: string, dnsServers: readonly string[] = []): Promise<string[]> =>
  resolveHost(server, {
    signal: AbortSignal.timeout(lookupMsMax),
    nameServers: dnsServers.length > 0 ? dnsServers : undefined,
  }).catch(() => [])
