/** Finds a few things of each type, by the words of one search. */

import { resultsPerTypeMax, type SearchResult } from '../../contract/operations/search.ts'
import { teamId, teamName } from '../../core/access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'
import { relayOf, returnAddressOf } from '../fleet/probes.ts'
import { monitorOfIncident } from '../history/former-versions.ts'
import { targetDomain } from '../monitors/monitor-columns.ts'
import type { SearchWord } from '../monitors/monitor-search.ts'

export type Match = Omit<SearchResult, 'customer_since'> & { customer_ms: number }

/** `typed` is the whole text, for ids, in which case and punctuation matter. */
export type Wanted = { typed: string; words: readonly SearchWord[] }

/** Returns one more of each type than is shown, if there is one. */
export function search(sql: Sql, whose: Whose, { typed, words }: Wanted): Promise<Match[]> {
  const own = ofCustomer(sql, whose)
  const has = (text: Part) =>
    words.reduce(
      (all, word) => sql`${all} and (strpos(${text}, ${word.text}) > 0
        ${word.ascii === word.text ? sql`` : sql`or strpos(${text}, ${word.ascii}) > 0`})`,
      sql`true`,
    )
  // The shortest name that has the words is the closest to them.
  const best = sql`order by length(name), name limit ${resultsPerTypeMax + 1}`
  const codes = words.map(({ text }) => text.toUpperCase())
  const digits = /^[+(\d][\d\s()./-]{5,}$/.test(typed) ? typed.replace(/\D/g, '').replace(/^0+/, '') : ''
  const probeText = sql`lower(concat_ws(' ', name, region, provider, ${returnAddressOf(sql)}, ${relayOf(sql)},
    link_address, health#>>'{network,addresses}', health#>>'{sending,addresses}'))`
  return sql<Match[]>`
    with incident as (
      select i.customer_id, i.id, i.code as name, m.name as detail
      from incidents i cross join lateral ${monitorOfIncident(sql)} m
      where ${ofCustomer(sql, whose, 'i.customer_id')} and i.code = any(${codes}::text[])
      order by i.id desc limit ${resultsPerTypeMax + 1}),
    monitor as materialized (
      select customer_id, id, name, ${targetDomain(sql)} as domain, mail_system_id,
        case when external_id = ${typed} then external_id
          else (
            select part from unnest(array[target->>'address', target->>'domain', target->>'host',
              target#>>'{mailbox,host}', target#>>'{submission,host}']) with ordinality parts (part, place)
            where part is not null order by ${has(sql`lower(part)`)} desc, place limit 1) end as detail
      from (
        select * from monitors
        where ${own} and deleted_at is null and (${has(sql`search_text`)} or external_id = ${typed})
        order by external_id = ${typed} desc nulls last, length(name), name
        limit ${resultsPerTypeMax + 1}) m),
    domain as materialized (
      select customer_id, min(id::text)::uuid as id, name, null as detail from (
        (select customer_id, id, name from domains d
          where ${own} and ${has(sql`name`)} and exists (select from domain_monitors where domain_id = d.id)
          ${best})
        union all (select customer_id, id, name from mail_systems
          where ${own} and ${has(sql`lower(name)`)} ${best})
        union all (select customer_id, id, name from report_domains
          where ${own} and customer_id <> ${teamId} and ${has(sql`name`)} ${best})
        -- Monitors of a fixed host are shown under its domain.
        union all select customer_id, id, domain from monitor
          where mail_system_id is null and ${has(sql`domain`)}) named
      group by customer_id, name ${best}),
    customer as (
      select distinct on (rank, length(name), name, id) id as customer_id, id, name, detail from (
        select distinct on (id) * from (
          (select 0 as rank, id, name, case when external_id = ${typed} then external_id end as detail
            from customers
            where ${ofCustomer(sql, whose, 'id')} and deleted_at is null
              and (${has(sql`lower(name)`)} or external_id = ${typed}) ${best})
          union all select 1, c.id, c.name, d.name
            from domain d join customers c on c.id = d.customer_id) named
        order by id, rank, length(detail)) once
      order by rank, length(name), name, id limit ${resultsPerTypeMax + 1}),
    contact as (
      select customer_id, id, name, detail from (
        select c.customer_id, c.id, c.name, min(w.address) as detail from contacts c
        left join contact_methods w on w.customer_id = c.customer_id and w.contact_id = c.id
          -- The addresses of other channels are secrets.
          and w.kind in ('email', 'sms', 'voice')
          and (${has(sql`lower(w.address)`)} or ${digits} <> '' and strpos(w.address, ${digits}) > 0)
        where ${ofCustomer(sql, whose, 'c.customer_id')}
          and (w.id is not null or ${has(sql`lower(c.name)`)} or c.external_id = ${typed})
        group by 1, 2) named ${best}),
    probe as (
      select ${teamId}::uuid as customer_id, id, name, region as detail from probes p
      where ${whose === null} and (${has(probeText)} or id::text = ${typed})
      order by retired_at is not null, ${has(sql`lower(name)`)} desc, length(name), name
      limit ${resultsPerTypeMax + 1}),
    found as (
      select 'incident' as type, row_number() over () as place, * from incident
      union all select 'domain', row_number() over (), * from domain
      union all select 'customer', row_number() over (), * from customer
      union all select 'probe', row_number() over (), * from probe
      union all select 'monitor', row_number() over (), customer_id, id, name, detail from monitor
      union all select 'contact', row_number() over (), * from contact)
    select f.type, f.id, f.name, f.detail, f.customer_id, coalesce(c.name, ${teamName}) as customer_name,
      coalesce(c.created_at, now()) as customer_ms, coalesce(c.time_zone, 'UTC') as customer_time_zone
    -- The team has no row until it has something of its own.
    from found f left join customers c on c.id = f.customer_id
    where (c.id is not null and c.deleted_at is null) or f.customer_id = ${teamId} order by f.place`
}
