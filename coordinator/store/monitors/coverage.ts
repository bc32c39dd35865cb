/** Reads the coverage of monitors, with the same few statements for any number of them. */

import { teamId } from '../../core/access/team.ts'
import type { Trial } from '../../core/fleet/trial-states.ts'
import type { Sender } from '../../core/monitors/quotas/allowances.ts'
import { type Coverage, coverageOf, type SavedMonitor } from '../../core/monitors/time-to-alert/coverage.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import { asTeam, teamPolicyOf } from '../access/team.ts'
import type { Sql } from '../db/connection.ts'
import { readCandidates } from '../fleet/assignments.ts'
import { trialsOf } from '../fleet/joining.ts'
import { levelOfMonitor } from './derivation.ts'
import { settingColumns } from './monitor-columns.ts'
import { stepsOfPolicies } from './time-to-alert.ts'

type PolicyUse = { customer_id: string; escalation_policy_id: string | null }
export type CoveredRow = Omit<SavedMonitor, 'policies' | 'warnings'> &
  PolicyUse &
  Pick<Sender, 'wanted_period_s' | 'slowed_by'> & {
    team_policy_id: string | null
    trials: Trial[]
    accept_echo: boolean
  }

/** In the order of `ids`. `sql` is the transaction that saved them, so it also serves a dry run. */
export async function readCoverage(
  sql: Sql,
  ids: string[],
  notSetUp: readonly ChannelKind[],
  readWarnings: (rows: readonly CoveredRow[]) => Promise<SavedMonitor['warnings'][]>,
): Promise<Coverage[]> {
  if (ids.length === 0) return []
  const [rows, { probes }] = await Promise.all([readMonitors(sql, ids), readCandidates(sql)])
  const warningsOf = await readWarnings(rows)
  const own = await readPolicies(sql, rows)
  const ofTeam = rows.flatMap(({ team_policy_id: id }) =>
    id === null ? [] : { customer_id: teamId, escalation_policy_id: id },
  )
  const team = ofTeam.length === 0 ? undefined : await asTeam(sql, () => readPolicies(sql, ofTeam))
  return rows.map((row, index) => {
    const policies = [own.get(row.escalation_policy_id ?? ''), team?.get(row.team_policy_id ?? '')]
    return coverageOf(
      { ...row, warnings: warningsOf[index] ?? [], policies: policies.filter((one) => one !== undefined) },
      probes,
      notSetUp,
    )
  })
}

/** Laterally, because the statistics may be from before an import. */
const readMonitors = (sql: Sql, ids: string[]) => sql<CoveredRow[]>`
  select m.id, m.customer_id, c.name as customer, ${settingColumns(sql)}, m.overdue_s,
    m.pause is not null as is_paused, ${teamPolicyOf(sql)} as team_policy_id, a.held, a.is_placed,
    m.wish, ${levelOfMonitor(sql)} as level, m.locations, m.wanted_period_s, m.slowed_by,
    m.slowed_by is not null as is_slowed, ${trialsOf(sql)} as trials, now() as now_ms
  from unnest(${ids}::uuid[]) with ordinality as wanted (id, place)
  cross join lateral (select * from monitors where id = wanted.id offset 0) m
  cross join lateral (select * from customers where id = m.customer_id offset 0) c
  cross join lateral (
    select coalesce(bool_and(generation >= m.target_generation), false) as is_placed,
      coalesce(json_agg(
        json_build_object('probe_id', probe_id, 'phase_ms', phase_ms, 'period_s', plan->'period_s')
        order by phase_ms, id), '[]') as held
    from assignments
    where customer_id = m.customer_id and monitor_id = m.id and last_slot is null and withdrawn_at is null) a
  order by wanted.place`

async function readPolicies(sql: Sql, uses: readonly PolicyUse[]) {
  const steps = await stepsOfPolicies(sql, uses)
  const rows = await sql<{ id: string; repeats: boolean }[]>`
    select id, repeat > 0 or repeat_until_acknowledged as repeats from escalation_policies
    where customer_id = any(${[...new Set(uses.map(({ customer_id }) => customer_id))]}::uuid[])
      and id = any(${[...steps.keys()]}::uuid[])`
  return new Map(rows.map(({ id, repeats }) => [id, { steps: steps.get(id) ?? [], repeats }]))
}
