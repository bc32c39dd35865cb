/** Gives the demo's new monitors a past. The API takes no history, so it goes straight into the database. */
import { setTimeout as pause } from 'node:timers/promises'
import { silentLogger as logger } from '../../common/log.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { domainOfTarget } from '../../coordinator/core/evaluation/contradiction.ts'
import { storeReports } from '../../coordinator/features/aggregate-reports/flow/take.ts'
import type { DatabaseAddress, Sql } from '../../coordinator/store/db/connection.ts'
import { asAdministrator } from '../../coordinator/store/db/database.ts'
import { demoDomains } from '../setup.ts'
import { insertHistory, type Probe, type Subject } from './history.ts'
import { sampleReports } from './reports.ts'

type NewMonitor = Omit<Subject, 'domain'> & {
  target: { address?: string; domain?: string; host?: string }
  created_at: number
}

const rollUpSMax = 30

/** Only for the monitors that were created since `sinceMs`. Resolves once the charts can show it. */
export function addSamples(address: DatabaseAddress, sinceMs: number): Promise<void> {
  return asAdministrator({ address, logger, runtime }, async (pool) => {
    const probes = await pool<Probe[]>`select id, region from probes where name like 'demo-%' order by id`
    const monitors = await pool<NewMonitor[]>`
      select id, customer_id, kind, target, created_at from monitors where created_at >= ${sinceMs}`
    for (const { target, created_at, ...monitor } of monitors) {
      const domain = domainOfTarget(target)
      if (!Object.values(demoDomains).includes(domain)) continue
      await pool.begin(async (sql) => {
        await insertHistory(sql, { ...monitor, domain }, probes, created_at)
        if (domain === demoDomains.reported)
          await storeReports({ sql, runtime }, sampleReports(created_at), monitor.customer_id)
      })
    }
    await awaitRollUps(pool)
  })
}

async function awaitRollUps(sql: Sql): Promise<void> {
  for (let tries = 0; tries < rollUpSMax * 5; tries++) {
    const due = await sql`select from stale_rollups, history where hour < rolled_up_until limit 1`
    if (due.length === 0) return
    await pause(200)
  }
}
