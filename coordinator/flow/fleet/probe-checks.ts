/** Loads what core/probe-checks needs. */
import type { CheckFacts } from '../../core/probe-checks/facts.ts'
import type { Sql } from '../../store/db/connection.ts'
import { listOwnFacts, listPlaces } from '../../store/fleet/probe-checks.ts'
import { listRequests } from '../../store/fleet/requests.ts'

/** In a fixed number of statements. `inService`: all probes that can vote, whether asked for or not. */
export async function listCheckFacts(sql: Sql, ids: string[]) {
  const [probes, places, doctors, reaches] = await Promise.all([
    listOwnFacts(sql, ids),
    listPlaces(sql, ids),
    listRequests(sql, 'doctor'),
    listRequests(sql, 'reach'),
  ])
  const inService = places.filter(({ is_in_service }) => is_in_service)
  const facts = probes.flatMap((own): CheckFacts[] => {
    const place = places.find(({ id }) => id === own.id)
    if (place === undefined) return []
    const doctor = doctors.find(({ probe_id }) => probe_id === own.id)
    const sinceMs = Math.max(own.changed_ms, (doctor?.created_at ?? 0) - 1)
    const reach = reaches.find(
      ({ params, created_at }) => params.address === own.return_address && created_at >= sinceMs,
    )
    const others = inService.filter((one) => one !== place)
    return [{ ...own, place, others, doctor, reach: reach && { ...reach, from: reach.probe_name } }]
  })
  return { facts, inService }
}

export const readCheckFacts = async (sql: Sql, id: string): Promise<CheckFacts | undefined> =>
  (await listCheckFacts(sql, [id])).facts[0]
