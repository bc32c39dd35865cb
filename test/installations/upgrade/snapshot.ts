/** The history and keys that an upgrade or a restore must keep. */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { list, resultsOf } from './observe.ts'

export type Snapshot = Record<string, object[]>

export async function snapshot(dataDir: string, monitorId: string): Promise<Snapshot> {
  const keys = join(dataDir, 'keys')
  const incidents = await list('incidents', 'id', 'code', 'kind', 'since_at', 'opened_at')
  const events = incidents.map(({ id }) => list(`incidents/${id}/events`, 'id', 'type', 'at'))
  return {
    keys: readdirSync(keys).map((name) => ({ name, text: readFileSync(join(keys, name), 'utf8') })),
    probes: await list('probes', 'id', 'name', 'region'),
    monitors: await list('monitors', 'id', 'name', 'period_s', 'quorum', 'escalation_policy_id'),
    results: await resultsOf(monitorId),
    incidents,
    events: (await Promise.all(events)).flat(),
    notifications: await list('pages', 'id', 'incident_id', 'kind', 'address'),
  }
}

/** `after` may hold more, because the probes keep testing. */
export function assertKept(before: Snapshot, after: Snapshot): void {
  for (const [name, rows] of Object.entries(before)) {
    assert.ok(rows.length > 0, `there were no ${name} to keep`)
    const lost = rows.filter((row) => !after[name]?.some((kept) => isDeepStrictEqual(kept, row)))
    assert.deepEqual({ [name]: lost }, { [name]: [] })
  }
}
