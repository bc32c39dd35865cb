/** What people asked for. It is read once for a batch, because thousands of monitors may share it. */
import { teamId } from '../../core/access/team.ts'
import { lookBackMs } from '../../core/safety-net/silence.ts'
import type { Sql } from '../db/connection.ts'
import type { SuspectRow } from './suspects.ts'

const ownersOf = (suspects: readonly SuspectRow[]): string[] => [
  ...new Set([teamId, ...suspects.map(({ customer_id }) => customer_id)]),
]

/** As the audit log names them. */
const objectsOf = ({ id, customer_id, service_level_id, policy_ids }: SuspectRow): string[] => [
  `monitor ${id}`,
  `customer ${customer_id}`,
  `service_level ${service_level_id}`,
  ...policy_ids.map((policyId) => `escalation_policy ${policyId}`),
]

/** When a person last changed who is alerted or how soon, or 0. A new name or label changes neither. */
export async function readLastEdits(sql: Sql, suspects: readonly SuspectRow[], nowMs: number) {
  const fromMs = Math.max(nowMs - lookBackMs, Math.min(...suspects.map(({ since_ms }) => since_ms)))
  const rows = await sql<{ object: string; at_ms: number }[]>`
    select object, max(at) as at_ms from audit_log
    where at > ${fromMs} and (customer_id = any(${ownersOf(suspects)}::uuid[]) or customer_id is null)
      and action like '%.change' and detail - '{id, name, labels, external_id}'::text[] <> '{}'
      -- With "is true" the names are hashed once.
      and (object in (select unnest(${[...new Set(suspects.flatMap(objectsOf))]}::text[]))) is true
    group by object`
  const edits = new Map(rows.map(({ object, at_ms }) => [object, at_ms]))
  return (suspect: SuspectRow): number => Math.max(...objectsOf(suspect).map((one) => edits.get(one) ?? 0))
}

/** The seconds until the first step that has a destination or a schedule, or else until the first step. */
export async function readFirstDelays(sql: Sql, suspects: readonly SuspectRow[]) {
  const policyOf = ({ policy_ids: [first = ''] }: SuspectRow) => first
  const rows = await sql<{ id: string; delay_s: number }[]>`
    select id, coalesce((
      select delay_s from (
        select step, (sum((step->>'after_s')::int) over (order by place))::int as delay_s
        from jsonb_array_elements(p.steps) with ordinality as s (step, place)) s
      where step->'schedule_ids' <> '[]' or exists (
        select from jsonb_array_elements_text(step->'contact_ids') as contact (id), lateral (
          select from contact_methods
          where customer_id = p.customer_id and contact_id = contact.id::uuid offset 0) method)
      limit 1), (steps->0->>'after_s')::int, 0) as delay_s
    from escalation_policies p
    where customer_id = any(${ownersOf(suspects)}::uuid[])
      and id = any(${[...new Set(suspects.map(policyOf))]}::uuid[])`
  const delays = new Map(rows.map(({ id, delay_s }) => [id, delay_s]))
  return (suspect: SuspectRow): number => delays.get(policyOf(suspect)) ?? 0
}
