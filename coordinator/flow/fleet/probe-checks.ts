/** Loads what core/fleet/probe-checks needs. */

import type { CheckFacts, Placed } from '../../core/fleet/probe-checks/facts.ts'
import type { BuiltInStatus } from '../../core/operations/built-in.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { listPlaces } from '../../store/fleet/probe-checks.ts'
import { readProbeFacts } from '../../store/fleet/probe-facts.ts'

type Context = {
  settings: { blocklists: readonly unknown[] }
  setup: { builtIn?: { status: BuiltInStatus } | undefined }
}

/** `facts` is absent for a retired probe. */
type Checked = Placed & { facts: CheckFacts | undefined }

/** In a fixed number of statements. `inService`: all probes that can vote, whether asked for or not. */
export async function listCheckFacts({ settings, setup }: Context, sql: Sql, ids: string[]) {
  const [probes, places, now_ms] = await Promise.all([
    readProbeFacts(sql, settings.blocklists.length > 0),
    listPlaces(sql, ids),
    databaseNowMs(sql),
  ])
  const inService = places.filter(({ is_in_service }) => is_in_service)
  const around = { now_ms, built_in: setup.builtIn?.status ?? null }
  const factsOf = (id: string): Checked | undefined => {
    const place = places.find((one) => one.id === id.toLowerCase())
    if (place === undefined) return undefined
    const placed = { place, others: inService.filter((one) => one !== place) }
    const probe = probes.find((one) => one.id === place.id)
    return { ...placed, facts: probe && { ...probe, ...around, ...placed } }
  }
  return { factsOf, inService }
}
