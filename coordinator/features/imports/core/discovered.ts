/** Which probes look up the domains of an import, and which of their proposals become monitors. */

import { discoveriesPerProbeMax } from '../../../../common/limits.ts'
import { isService, type ServiceKind } from '../../../../common/monitor-types/kinds.ts'
import type { DiscoveryResult } from '../../../../common/wire/discovery.ts'
import type { Discoverer } from '../../../core/monitors/discovery/admission.ts'
import type { Advice, Proposal } from '../../../core/monitors/discovery/proposal.ts'
import { answers } from '../../../core/monitors/discovery/services.ts'
import type { ServerCheck } from './monitor-names.ts'
import type { RowMonitor, RowRequest } from './rows.ts'

/** Leaves capacity for users who add a monitor during the import. */
export const importDiscoveriesPerProbe = discoveriesPerProbeMax - 2

/** A probe without port 25 would miss every MX. */
function suited(probes: readonly Discoverer[]): readonly Discoverer[] {
  const open = probes.filter(({ port_25_blocked }) => !port_25_blocked)
  return open.length > 0 ? open : probes
}

/** One probe id for each free discovery slot, spread evenly. */
export const freeDiscoverySlots = (probes: readonly Discoverer[]): string[] =>
  Array.from({ length: importDiscoveriesPerProbe }, (_, slot) =>
    suited(probes)
      .filter(({ running }) => running <= slot)
      .map(({ id }) => id),
  ).flat()

const hasUntried = (probes: readonly Discoverer[], tried: readonly string[]): boolean =>
  suited(probes).some(({ id }) => !tried.includes(id))

/** Leaves out a row that must wait for a probe which has not tried it yet. */
export function allotSlots<Row extends { request: RowRequest }>(
  rows: readonly Row[],
  probes: readonly Discoverer[],
): { row: Row; probe_id: string }[] {
  const slots = freeDiscoverySlots(probes)
  return rows.flatMap((row) => {
    const tried = row.request.discover?.tried ?? []
    const index = slots.findIndex((id) => !tried.includes(id) || !hasUntried(probes, tried))
    return index < 0 ? [] : slots.splice(index, 1).map((probe_id) => ({ row, probe_id }))
  })
}

const probesPerDomainMax = 3

/** If no MX answers, the probe's own port or resolver may have broken before anybody could know. */
export const needsAnotherProbe = (
  { services }: DiscoveryResult,
  tried: readonly string[],
  probes: readonly Discoverer[],
): boolean =>
  !services.some((service) => service.role === 'mx' && answers(service)) &&
  tried.length < probesPerDomainMax &&
  hasUntried(probes, tried)

/** Its MX records say that the domain has mail, even if its servers are down at the moment. */
const isDownDomain = ({ role, status, sources }: Proposal): boolean =>
  role === 'domain' && status === 'failed' && !sources.includes('implicit_mx')

const downWarning = ({ monitor, detail }: Proposal): string =>
  `${monitor.name}: ${detail} The monitor is created, and stays pending until a server answers. Import ` +
  'the row again then, to add its other services.'

/** Why a row gets no monitor at all. */
export const nothingFoundError = ({ services }: DiscoveryResult): string =>
  services.some(({ role, sources }) => role === 'mx' && !sources.includes('implicit_mx'))
    ? 'The domain has mail servers, but none that fits could be checked: import the row again later, or ' +
      'give the host.'
    : 'No working mail server was found: check the domain, or give the host.'

/**
 * Chooses the check of the domain, and otherwise only servers that responded with a trusted certificate,
 * because nobody reviews each proposal.
 */
export function chooseProposals(
  { proposals, advice }: { proposals: readonly Proposal[]; advice: readonly Advice[] },
  types: readonly ServiceKind[],
): { ofDomain: RowMonitor[]; checks: ServerCheck[]; warnings: string[]; left_out: string[] } {
  const asked = proposals
    .filter(({ monitor }) => isService(monitor.kind))
    .filter(({ monitor }) => types.length === 0 || types.some((one) => one === monitor.kind))
  const chosen = asked.filter((proposal) => proposal.recommended || isDownDomain(proposal))
  const missing: string[] = []
  for (const type of types.filter((type) => !chosen.some(({ monitor }) => monitor.kind === type))) {
    const working = asked.find(({ monitor, status }) => monitor.kind === type && status === 'ok')
    if (working === undefined) missing.push(`No working ${type.toUpperCase()} server was found.`)
    else chosen.push(working)
  }
  const ofDomain = chosen.filter(({ role }) => role === 'domain')
  const isCovered = ({ role, status }: Proposal) =>
    (role === 'domain' && status !== 'ok') || (role === 'mx' && ofDomain.length > 0)
  const others = asked
    .filter((proposal) => !chosen.includes(proposal) && !isCovered(proposal))
    .map(({ monitor, status, detail }) => {
      const why = status === 'ok' ? 'It works, but another check covers this service.' : detail
      return `${monitor.name}: ${why}`
    })
  const obstacles = advice.filter(({ code }) =>
    ['no_mx', 'port_25_blocked', 'private_address'].includes(code),
  )
  return {
    ofDomain: ofDomain.map(({ monitor }) => monitor),
    checks: chosen.flatMap(({ monitor, name_parts }) => (name_parts ? { monitor, ...name_parts } : [])),
    warnings: ofDomain.filter(isDownDomain).map(downWarning),
    left_out: [...obstacles.map(({ text }) => text), ...missing, ...others],
  }
}
