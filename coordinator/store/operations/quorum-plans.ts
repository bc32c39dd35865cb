import type { QuorumPlan } from '../../core/readiness/peer-checks.ts'
import type { Sql } from '../db/connection.ts'

/** One example of each way in which monitors with a quorum of several locations use the probes. */
export const listQuorumPlans = async (sql: Sql): Promise<QuorumPlan[]> =>
  await sql<QuorumPlan[]>`
    select kind, vantages, quorum, count(*)::int as monitors, min(target::text collate "C")::jsonb as target
    from monitors
    where quorum > 1 and deleted_at is null and pause is null
    group by kind, vantages, quorum, target->>'port' = '25', target ? 'host', target ? 'submission',
      target->>'dns_only'`
