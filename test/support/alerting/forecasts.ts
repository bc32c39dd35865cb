/** Whenever time passes in an alerting story, the engine must do what the ladders have predicted. */
import assert from 'node:assert/strict'
import { type LadderAlert, ladderKinds } from '../../../coordinator/core/alerting/ladder.ts'
import { readLaddersHere } from '../../../coordinator/flow/alerting/ladder.ts'
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import { findIncident } from '../../../coordinator/store/incidents/incidents.ts'
import { clock } from '../evaluation/words.ts'

export type CheckForecasts = (endMs: number) => Promise<void>
type Alert = Pick<LadderAlert, 'at_ms' | 'kind' | 'step' | 'round' | 'address'>

const linesOf = (alerts: readonly Alert[], untilMs: number): string[] =>
  alerts
    .filter(({ at_ms }) => at_ms <= untilMs)
    .map(({ at_ms, kind, step, round, address }) => `${clock(at_ms)} ${kind} ${round}.${step} ${address}`)
    .sort()

/** Of the oldest and the newest open incident. */
export async function takeForecasts(context: DatabaseContext, nowMs: number): Promise<CheckForecasts> {
  const sql = context.database.system
  const open = await sql<{ id: string }[]>`select id from incidents where resolved_at is null order by id`
  const checks: CheckForecasts[] = []
  for (const { id } of new Set([...open.slice(0, 1), ...open.slice(-1)])) {
    const incident = await findIncident(sql, null, id)
    assert(incident)
    const [ladder] = await readLaddersHere(context, { incident, rights: 'operator' })
    assert(ladder)
    const predicted = ladder.upcoming.flatMap(({ recipients }) => recipients)
    const lastMs = ladder.continues ? predicted.at(-1)?.at_ms : undefined
    checks.push(async (endMs) => {
      const written = await sql<Alert[]>`
        select created_at as at_ms, kind, step, round, address from pages
        where incident_id = ${id} and created_at > ${nowMs} and recipient <> 'operator'
          and kind = any(${[...ladderKinds]}::text[])`
      const untilMs = Math.min(endMs, lastMs ?? endMs)
      assert.deepEqual({ forecast: linesOf(predicted, untilMs) }, { forecast: linesOf(written, untilMs) })
    })
  }
  return async (endMs) => {
    for (const check of checks) await check(endMs)
  }
}
