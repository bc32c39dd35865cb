/** The queue of signs of trouble, and the monitors that each concerns. */
import { type Concerned, perMonitorMs } from '../../core/early-tests/pace.ts'
import type { Sign } from '../../core/early-tests/signs.ts'
import type { Cause } from '../../core/incidents/cause.ts'
import type { Server } from '../../core/monitors/servers.ts'
import type { Part, Sql } from '../db/connection.ts'
import { domainMxOf } from '../domains/domain-mx.ts'
import { resultsOfMonitor, startedSince } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { reportedOf } from '../incidents/reported-tests.ts'
import { mailKindList } from '../monitors/mail-kinds.ts'
import { isOnServer } from '../monitors/on-server.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'

/** In order of their keys, so that two batches of evaluations cannot deadlock. */
export async function noteSigns(sql: Sql, signs: readonly Sign[]): Promise<void> {
  if (signs.length === 0) return
  await sql`
    insert into signs (key, sign)
    select distinct on (key) key, sign
    from jsonb_array_elements(${sql.json([...signs])}) sign, concat(sign->>'kind', ' ', sign->>'id') key
    order by key on conflict do nothing`
}

export const readOutages = (sql: Sql, incidentIds: readonly string[]) => sql<(Server & { cause: Cause })[]>`
  select i.server, i.server_name, i.cause from unnest(${[...incidentIds]}::uuid[]) wanted (id)
  cross join lateral (select * from incidents where id = wanted.id offset 0) i`

export const signsToHandle: DueRows = {
  queue: 'signs',
  table: 'signs',
  alias: 'g',
  column: 'due_at',
  key: (sql) => sql`g.key`,
}

export type DueSign = { key: string; sign: Sign; is_handled: boolean; due_ms: number; now_ms: number }

export const claimDueSigns = (sql: Sql, { isDue }: Selection) => sql<DueSign[]>`
  select key, sign, is_handled, due_at as due_ms, now() as now_ms from signs g where ${isDue}
  order by due_at limit 1000 for update skip locked`

/** A sign that was handled before has had its rest. */
export async function finishSigns(sql: Sql, keys: readonly string[], restMs: number): Promise<void> {
  await sql`delete from signs where key = any(${[...keys]}::text[]) and is_handled`
  await sql`
    update signs set is_handled = true, due_at = now() + ${restMs} * interval '1 ms'
    where key = any(${[...keys]}::text[])`
}

const ofM = (sql: Sql) => ({ customer_id: sql`m.customer_id`, monitor_id: sql`m.id` })

/** A condition on `monitors m`, for signs of one kind. */
function isConcerned(sql: Sql, kind: Sign['kind'], signs: readonly Sign[], nowMs: number): Part {
  const names = signs.flatMap((sign) => (sign.kind === 'server' ? sign.names : []))
  if (kind === 'server') return isOnServer(sql, names, nowMs)
  const ids = sql`${signs.map(({ id }) => id)}::uuid[]`
  if (kind === 'mail_system')
    return sql`(m.customer_id, m.mail_system_id) in (
      select customer_id, id from mail_systems where id = any(${ids}))`
  if (kind === 'domain') {
    const ofDomain = () => sql`
      from domain_monitors d join monitors o on o.customer_id = d.customer_id and o.id = d.monitor_id
      where d.domain_id = any(${ids})`
    return sql`m.customer_id in (select customer_id from domains where id = any(${ids}))
      and (m.id in (select o.id ${ofDomain()})
        or m.mail_system_id in (select o.mail_system_id ${ofDomain()}))`
  }
  // A customer's reporter speaks only for that customer's monitors, and only if it has seen their tests.
  return sql`exists (
      select from reporters where id = any(${ids}) and coalesce(customer_id = m.customer_id, true))
    and exists (select from ${reportedOf(sql, ofM(sql))} where p.id = any(${ids}))`
}

/** The monitors that send mail, are not known to be down, and do not wait for an early test already. */
export function listConcerned(sql: Sql, kind: Sign['kind'], signs: readonly Sign[], nowMs: number) {
  const passed = sql`${isPassed(sql, 'r')} and ${startedSince(sql, sql`now() - interval '2 days'`)}`
  const newest = { order: sql`started_at desc`, count: 1 }
  return sql<Concerned[]>`
    with concerned as materialized (
      select m.customer_id, m.id from monitors m
      join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
      where m.deleted_at is null and m.pause is null and m.kind in ${mailKindList(sql)}
        and s.decision in ('up', 'slow', 'suspected') and ${isConcerned(sql, kind, signs, nowMs)}
        and m.id not in (select monitor_id from early_tests where due_at is not null))
    select m.customer_id, m.id as monitor_id, ${kind === 'stuck_queue'}::boolean as is_stuck, coalesce((
        select detail->>'address' from ${resultsOfMonitor(sql, ofM(sql), passed, newest)} r
        where detail ? 'address' and not detail ? 'relay' order by started_at desc limit 1),
      split_part(${domainMxOf(sql)}->>0, ' ', 2), '') as server
    from concerned m order by m.id`
}

/** By server, when the turns that are waiting there will be over. */
export async function readBusyServers(sql: Sql): Promise<Map<string, number>> {
  const rows = await sql<{ server: string; until_ms: number }[]>`
    select server, max(due_at + monitors * ${perMonitorMs} * interval '1 ms') as until_ms from (
      select server, due_at, count(*) as monitors from early_tests
      where due_at is not null group by 1, 2) turns
    group by server`
  return new Map(rows.map(({ server, until_ms }) => [server, until_ms]))
}
