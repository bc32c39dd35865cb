/** What a domain's resource and its checks need of domain expiry. */
import { lookUpGapMs } from '../../features/registrations/core/look-up.ts'
import {
  type Dependency,
  problemStates,
  type Registration,
} from '../../features/registrations/core/registration.ts'
import type { Part, Sql } from '../db/connection.ts'

export type LinkedRegistration = Registration & Dependency & { checked_ms: number | null; due_ms: number }

export const linkedRegistrations = (sql: Sql): Part =>
  sql`domain_registrations k join registrations r on r.name = k.name`

export const isBadRegistration = (sql: Sql): Part => sql`(r.state = any(${problemStates(true)}::text[])
  and (k.is_own or r.state = any(${problemStates(false)}::text[])))`

/** For `domains d`. */
export const hasBadRegistration = (sql: Sql): Part =>
  sql`d.id in (select k.domain_id from ${linkedRegistrations(sql)} where ${isBadRegistration(sql)})`

/** For `domains d`. It omits `unknown`, or no domain of a registry without RDAP could ever look healthy. */
export const registrationSummary = (sql: Sql): Part => sql`(
  select jsonb_strip_nulls(jsonb_build_object('registration', case
    when bool_or(${isBadRegistration(sql)}) then 'bad'
    when bool_or(k.is_own and r.state = 'registered' and r.failure is null) then 'good' end))
  from ${linkedRegistrations(sql)} where k.domain_id = d.id)`

export const registrationsOfDomain = (sql: Sql, id: string): Promise<LinkedRegistration[]> => sql<
  LinkedRegistration[]
>`
  select r.name, k.is_own, r.answer, r.failure, r.checked_at as checked_ms,
    greatest(r.due_at, (select free_at from rdap_servers where origin = r.origin)) as due_ms
  from ${linkedRegistrations(sql)} where k.domain_id = ${id} order by k.is_own desc, r.name`

export async function markUnlinked(sql: Sql, domainId: string): Promise<void> {
  await sql`update domains set has_registrations = false where id = ${domainId}`
}

/** A provider's healthy domain is left out, or its many customers would have it looked up all day. */
export async function expediteLookUps(sql: Sql, domainId: string): Promise<void> {
  await sql`
    update registrations set is_requested = true,
      due_at = least(due_at, greatest(now(), checked_at + ${lookUpGapMs} * interval '1 ms'))
    where name in (
      select r.name from domain_registrations k join registrations r on r.name = k.name
      where k.domain_id = ${domainId} and (k.is_own or r.state = any(${problemStates(false)}::text[]))
      for no key update of r skip locked)`
}
