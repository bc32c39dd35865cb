/** Loads what core/probe-checks needs. */
import type { CheckFacts } from '../../core/probe-checks/facts.ts'
import type { Sql } from '../../store/db/connection.ts'
import { findReach, listPlaces, readOwnFacts } from '../../store/fleet/probe-checks.ts'
import { findRequest } from '../../store/fleet/requests.ts'

export async function readCheckFacts(sql: Sql, id: string): Promise<CheckFacts | undefined> {
  const [own, places, doctor] = await Promise.all([
    readOwnFacts(sql, id),
    listPlaces(sql, id),
    findRequest(sql, id, 'doctor'),
  ])
  const place = places.find((one) => one.id === id.toLowerCase())
  if (own === undefined || place === undefined) return undefined
  const sinceMs = Math.max(own.changed_ms, (doctor?.created_at ?? 0) - 1)
  const reach = own.return_address === null ? undefined : await findReach(sql, own.return_address, sinceMs)
  return { ...own, place, others: places.filter((one) => one !== place), doctor, reach }
}
