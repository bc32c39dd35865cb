/** The monitors that a probe has yet to join. */
import type { Trial } from '../../core/fleet/trial-states.ts'
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'
import { hasTrials, mayIgnore, trialsOf } from './joining.ts'

export type RolloutRow = Pick<Tables['monitors'], 'id' | 'customer_id' | 'name' | 'kind'> & {
  /** Of its responder. */
  address: string | null
  trials: Trial[]
  missing_domains: string[]
}

export type RolloutScope = {
  limit: number
  before?: string | undefined
  customer_id?: string | undefined
  monitor_ids?: readonly string[] | undefined
}

/** Newest first. */
export function readRollout(sql: Sql, scope: RolloutScope, named: readonly string[]): Promise<RolloutRow[]> {
  const { limit, before, customer_id, monitor_ids } = scope
  return sql<RolloutRow[]>`
    select m.id, m.customer_id, m.name, m.kind, ${trialsOf(sql)} as trials,
      case when m.kind = 'roundtrip' then m.target->>'address' end as address, array(
        select distinct lower(split_part(p.return_address, '@', 2))
        from jsonb_each_text(m.trials) t join probes p on p.id = t.key::uuid
        -- With accept_echo, a forward lacks addresses instead, which the monitor itself names.
        where not m.accept_echo
          and (t.value = 'no_reply'
            or t.value = 'running' and ${mayIgnore(sql, sql`p.return_address`, named)})
        order by 1) as missing_domains
    from monitors m
    where ${hasTrials(sql)}
      ${before === undefined ? sql`` : sql`and m.id < ${before}`}
      ${customer_id === undefined ? sql`` : sql`and m.customer_id = ${customer_id}`}
      ${monitor_ids === undefined ? sql`` : sql`and m.id = any(${[...monitor_ids]}::uuid[])`}
    order by m.id desc limit ${limit}`
}
