import type { WatchedServer } from '../../common/certificate-watch.ts'
import { createAccountResolver } from '../../common/smtp/mx.ts'
import type { ProbeConfig } from '../config.ts'

/** The servers of the probe's account, with the same limits on their addresses as in use. */
export function accountServersOf({
  inbox,
  relay,
  dnsServers,
}: Pick<ProbeConfig, 'inbox' | 'relay' | 'dnsServers'>): WatchedServer[] {
  const servers = [
    ...(inbox?.kind === 'imap' ? [{ ...inbox, protocol: 'imap' as const }] : []),
    ...(relay === undefined ? [] : [{ ...relay, protocol: 'smtp' as const }]),
  ]
  return servers.map((server) => ({
    ...server,
    ...(server.guard ?? { resolver: createAccountResolver(dnsServers) }),
  }))
}
