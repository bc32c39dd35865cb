/** When registrations are looked up, and how far each look-up has come. */

import type { Sql } from '../../../store/db/connection.ts'
import { type Finished, registrarWaitMsMax, type Step } from '../core/look-up.ts'
import { type Answer, problemStates, type Registration } from '../core/registration.ts'

export type Waiting = Registration & { step: Step; turn: string }

/** Deletes those that no domain needs. A due time beyond any interval is from before a clock step. */
export async function lockDueRegistrations(sql: Sql, limit: number) {
  const isDue = sql`origin is null and (due_at <= now() or due_at > now() + interval '2 days')`
  await sql`
    delete from registrations r
    where ${isDue} and not exists (select from domain_registrations where name = r.name)`
  return await sql<(Registration & { now_ms: number })[]>`
    select name, answer, failure, now() as now_ms from registrations where name = any(array(
      select name from registrations where ${isDue}
      order by row_number() over (partition by turn order by is_requested desc, due_at) limit ${limit}))
    for no key update skip locked`
}

/** The look-ups that have the registry's answer, and have waited too long for the registrar's. */
export async function lockOverdueReferrals(sql: Sql, limit: number) {
  return await sql<(Registration & { fallback: Answer; now_ms: number })[]>`
    select name, answer, failure, step->'fallback' as fallback, now() as now_ms from registrations
    where origin is not null
      and to_timestamp(((step #> '{fallback,at_ms}')::float8 + ${registrarWaitMsMax}) / 1000) <= now()
    limit ${limit} for no key update skip locked`
}

export async function saveSteps(sql: Sql, steps: { name: string; step: Step }[]): Promise<void> {
  const rows = steps.map((one) => ({ ...one, origin: new URL(one.step.url).origin }))
  await sql`
    with next as (
      select * from jsonb_to_recordset(${sql.json(rows)}) as n (name text, step jsonb, origin text)),
    added as (insert into rdap_servers (origin) select distinct origin from next on conflict do nothing)
    update registrations r set step = next.step, origin = next.origin from next where r.name = next.name`
}

export async function saveFinished(sql: Sql, finished: Finished[]): Promise<void> {
  await sql`
    update registrations r set answer = n.answer, failure = n.failure, state = n.state, checked_at = now(),
      due_at = to_timestamp(n.due_ms / 1000), is_requested = false, step = null, origin = null
    from jsonb_to_recordset(${sql.json(finished)})
      as n (name text, answer jsonb, failure jsonb, state text, due_ms float8)
    where r.name = n.name`
}

/** Customers take turns at each server. Requested look-ups come first, and problems have a head start. */
export async function findNextWaiting(sql: Sql, origin: string): Promise<Waiting | undefined> {
  const [next] = await sql<Waiting[]>`
    select r.name, r.answer, r.failure, r.step, r.turn
    from registrations r join rdap_servers s using (origin) where origin = ${origin}
    order by r.turn <= s.last_turn, r.turn, r.is_requested desc,
      r.due_at - (r.state = any(${problemStates(true)}::text[]))::int * interval '12 hours'
    limit 1`
  return next
}

/** Returns the time, or undefined if the look-up was removed or has gone on meanwhile. */
export async function lockWaiting(sql: Sql, { name, step }: Waiting): Promise<number | undefined> {
  const [row] = await sql<{ now_ms: number }[]>`
    select now() as now_ms from registrations where name = ${name} and step = ${sql.json(step)}
    for no key update`
  return row?.now_ms
}
