/** The peers that a session's manifest should name. */
import type { Peer } from '../../common/wire/peers.ts'
import { type FleetMember, peersOf } from '../core/fleet/peers.ts'
import { readFleet } from '../store/fleet/peers.ts'
import type { HubContext, Session } from './context.ts'

type Reading = { fleet: Promise<FleetMember[]>; untilMs: number }

/** Sessions share a reading for a time that grows with its cost: ten seconds with a thousand probes. */
const sharedMsPerProbe = 10
const readings = new WeakMap<HubContext['database'], Reading>()

export async function currentPeers(context: HubContext, { probe }: Session): Promise<Peer[]> {
  return peersOf(probe.id, await fleetOf(context))
}

async function fleetOf({ database, runtime }: HubContext): Promise<FleetMember[]> {
  const last = readings.get(database)
  if (last !== undefined && runtime.monotonicMs() < last.untilMs) return await last.fleet
  const reading = { fleet: readFleet(database.system), untilMs: Number.POSITIVE_INFINITY }
  readings.set(database, reading)
  const { length } = await reading.fleet.catch(() => [])
  reading.untilMs = runtime.monotonicMs() + length * sharedMsPerProbe
  return await reading.fleet
}
