/** Wrong alerts that no probe could have avoided with what it can see. They are counted, but are no errors. */
import type { Cause, Fleet, Monitor } from './setting.ts'
import type { SharedWorld } from './world.ts'

/** ../README.md explains each. */
export type Excuse = 'sole_probe' | 'nobody_to_ask' | 'alone_and_alike' | 'relay_hides_server'

const silences: readonly Cause['fault'][] = ['dropped', 'closed', 'swallowed']

export function excuseFor(
  kind: string,
  monitor: Monitor,
  world: SharedWorld,
  fleet: Fleet,
  isTold: boolean,
): Excuse | undefined {
  const { causes } = world.network
  if (kind === 'false_page') {
    const isOwnSide = causes.some(({ ownFault }) =>
      ['port_25', 'intercepted', 'inbox'].includes(ownFault ?? ''),
    )
    return isOwnSide && fleet.probes.length === 1 && !fleet.hasReference ? 'sole_probe' : undefined
  }
  const outage = causes.find(({ monitors }) => monitors.includes(monitor))
  if (outage === undefined || !['missed', 'late', 'baseless_operator_page'].includes(kind)) return undefined
  const faulty = causes.flatMap(({ probes, ownFault }) => (ownFault === 'link' ? [] : probes))
  const working = fleet.probes.filter(
    (probe) => !faulty.includes(probe) && probe.provider !== outage.provider,
  )
  const hasReference = fleet.hasReference && !causes.some(({ at }) => at === 'reference')
  if (isTold && working.length <= 1 && !hasReference) {
    const hasLostPeers = fleet.probes.length > 1
    if (hasLostPeers || (silences.includes(outage.fault) && fleet.hasReference)) return 'nobody_to_ask'
    const witnesses = new Set(outage.monitors.map((one) => (outage.at === 'zone' ? one : one.server)))
    if (witnesses.size > 1) return 'alone_and_alike'
  }
  const isDirect = (probeId: string) =>
    fleet.probes.some(({ id, provider }) => id === probeId && provider === null)
  const hidden = world.monitors.filter(
    (row) =>
      outage.monitors.includes(row.monitor) &&
      !world.watches
        .get(row)
        ?.findLast(({ fromMs }) => fromMs <= outage.fromMs)
        ?.healthy.some(({ probeId }) => isDirect(probeId)),
  )
  return outage.fault === 'blocked' && hidden.length >= 2 ? 'relay_hides_server' : undefined
}
