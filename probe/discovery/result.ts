/** Converts a discovery to the result sent to the coordinator. Pure. */
import { type DiscoveredService, type DiscoveryResult, discoveredMax } from '../../common/wire/discovery.ts'
import { bounded } from '../runner/failed-attempt.ts'
import type { Discovery } from './discover.ts'
import type { Proposal } from './proposals.ts'

/** `privateHosts`: for each host that the address policy refused as private, one such address. */
export function resultOf(
  id: string,
  { provider, mxProblem, proposals, notes }: Discovery,
  privateHosts: ReadonlyMap<string, string>,
): DiscoveryResult {
  return {
    id,
    ...(provider !== undefined && { provider }),
    ...(mxProblem !== undefined && { mx_problem: bounded(mxProblem) }),
    services: proposals.slice(0, discoveredMax).map((proposal) => serviceOf(proposal, privateHosts)),
    private_addresses: [...new Set(privateHosts.values())].slice(0, discoveredMax),
    notes: notes.slice(0, discoveredMax).map((note) => bounded(note)),
  }
}

function serviceOf(proposal: Proposal, privateHosts: ReadonlyMap<string, string>): DiscoveredService {
  const { role, sources, target, result, certificate } = proposal
  const { host, port, tls } = target as Pick<DiscoveredService, 'host' | 'port' | 'tls'>
  const { reason, server_words } = result.detail
  const state = stateOf(proposal, privateHosts.has(host))
  return {
    role,
    host,
    port,
    tls,
    sources,
    state,
    ms: Math.round(result.ms),
    ...(reason && { reason }),
    ...(state === 'ok' && server_words && { greeting: server_words }),
    ...(certificate && { certificate }),
  }
}

function stateOf({ result }: Proposal, isPrivate: boolean): DiscoveredService['state'] {
  const { outcome, noConnection, detail, tls } = result
  if (outcome === 'ok') return 'ok'
  if (outcome === 'not_run' && isPrivate) return 'private'
  if (noConnection === 'timeout' || noConnection === 'refused') return noConnection
  return detail.stage === 'tls' && tls?.authorized === false ? 'untrusted' : 'failed'
}
