import { domainOf } from '../../../common/mail/headers.ts'
import { isReturnAddress } from '../../../common/wire/abilities.ts'
import type { Health, Outcome, Reach } from '../../../common/wire/results.ts'
import { cameBack } from '../../core/evaluation/self-checks/references.ts'
import { findImpairments } from '../../core/fleet/find-impairments.ts'
import type { ProbeFact } from '../../core/fleet/probe-fact.ts'
import type { Sql } from '../db/connection.ts'
import { readConditions } from './impairments.ts'
import { isConnected, isDrained } from './probes.ts'

/** `hasBlocklists`: any is switched on. Otherwise the last listings of the probes are outdated. */
export async function readProbeFacts(sql: Sql, hasBlocklists: boolean): Promise<ProbeFact[]> {
  type Row = Omit<ProbeFact, 'selfChecks' | 'returned_ms' | 'impairments' | 'inbox_detail' | 'abilities'> & {
    health: Health | null
    selfChecks: { reference: string; outcome: Outcome; reached: Reach[] | null }[]
    returned_ms: Record<string, number>
  }
  const rows = await sql<Row[]>`
    select p.id, p.name, p.region, p.asn, lower(split_part(p.return_address, '@', 2)) as return_domain,
      p.health, p.version, p.clock_offset_ms, p.rejected_by, p.monitors_held, p.needs_new_token,
      ${isDrained(sql)} as drained, (p.recovered_at > now() - interval '10 minutes') is true as is_recovering,
      (select string_agg(tally#>>'{problem,seen,detail}', ' ')
        from domains d, jsonb_array_elements(d.tallies) tally
        where ${hasBlocklists} and d.probe_id = p.id and d.is_bad) as listings,
      (select jsonb_build_object('customer', jsonb_build_object('id', c.id, 'name', c.name),
          'per_hour', p.relay_capped->'per_hour')
        from customers c
        where c.id = (p.relay_capped->>'customer_id')::uuid and p.relay_capped_at > now() - interval '1 hour')
        as relay_cap,
      case when p.enrolled_at is null then 'pending'
        when ${isConnected(sql)} then 'connected'
        else 'lost' end as state,
      coalesce((
        select jsonb_agg(
          jsonb_build_object('reference', t.reference, 'outcome', t.outcome, 'reached', t.reached)
          order by t.id desc)
        from (
          select id, reference, outcome, reached from control_trips
          where probe_id = p.id and outcome <> 'not_run'
          order by id desc limit 20) t), '[]') as "selfChecks",
      coalesce((
        select jsonb_object_agg(domain, (extract(epoch from returned_at) * 1000)::float8) from probe_proofs
        where probe_id = p.id and control), '{}') as returned_ms
    from probes p
    where p.retired_at is null
    order by p.region, p.name`
  const impairments = findImpairments(await readConditions(sql))
  return rows.map(({ health, selfChecks, ...row }) => ({
    ...row,
    return_domain:
      row.return_domain !== null && isReturnAddress(row.return_domain) ? row.return_domain : null,
    abilities: health?.abilities ?? null,
    impairments: impairments.get(row.id) ?? [],
    inbox_detail: health?.inbox_detail ?? '',
    forward_mailbox_problem: health?.forward_mailbox_problem,
    peer_checks: health?.peer_checks,
    selfChecks: selfChecks.map((selfCheck) => ({
      ...selfCheck,
      domain: domainOf(selfCheck.reference),
      returned: cameBack(selfCheck.outcome),
    })),
  }))
}
