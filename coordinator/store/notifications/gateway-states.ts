/** What is known of each SMS gateway, by the fingerprint of its settings. */
import type { Blame } from '../../core/notifications/sms/blame.ts'
import {
  type GatewayEvidence,
  type GatewayFailures,
  type GatewayName,
  rejectedNumbersMin,
} from '../../core/notifications/sms/delivery.ts'
import type { Part, Sql } from '../db/connection.ts'

export type KnownGateway = GatewayName & { fingerprint: string }

/** Every SMS comes here, so it neither writes nor locks while the gateway works. */
export async function noteAcceptance(sql: Sql, fingerprint: string): Promise<void> {
  await sql`
    insert into gateway_states (fingerprint, accepted_at)
    select ${fingerprint}, now()
    where not exists (select from gateway_states where fingerprint = ${fingerprint} and failed_at is null)
    on conflict (fingerprint) do update set accepted_at = now(), failed_at = null, said = null,
      is_certain = false, unavailable_since = null, rejected_numbers = '{}', affects_alerts = false`
}

/** The response outlasts its message and goes into faults, where nothing says whose number it has. */
const withoutNumber = (sql: Sql, said: string, number: Part): Part =>
  sql`coalesce(regexp_replace(${said}::text, '[+]?[0-9]*' || substring(${number} from '[0-9]{7}$'),
    '[number]', 'g'), ${said})`

type Failure = { blame: Exclude<Blame, 'number'>; said: string; address: string; isTest: boolean }

export async function noteFailure(sql: Sql, fingerprint: string, failure: Failure): Promise<void> {
  const { blame, said, address, isTest } = failure
  await sql`
    insert into gateway_states as g (fingerprint, failed_at, said, is_certain, affects_alerts,
      unavailable_since, rejected_numbers)
    values (${fingerprint}, now(), ${withoutNumber(sql, said, sql`${address}::text`)}, ${blame === 'gateway'},
      ${!isTest},
      case when ${blame === 'unavailable'}::boolean then now() end,
      case when ${blame === 'unclear'}::boolean then array[hashtext(${address}) & 65535] else '{}' end)
    on conflict (fingerprint) do update set failed_at = now(), said = excluded.said,
      is_certain = g.is_certain or excluded.is_certain,
      affects_alerts = g.affects_alerts or excluded.affects_alerts,
      unavailable_since = least(g.unavailable_since, excluded.unavailable_since),
      rejected_numbers = array(
        select distinct unnest(g.rejected_numbers || excluded.rejected_numbers) limit ${rejectedNumbersMin})`
}

const isCarrierOf = (sql: Sql, pageId: string) =>
  sql`p.id = ${pageId} and g.fingerprint = p.gateway_fingerprint`

/** Writes at most once a minute while nothing is blocked. */
export async function noteDelivery(sql: Sql, pageId: string): Promise<void> {
  await sql`
    update gateway_states g set delivered_at = greatest(g.delivered_at, p.accepted_at) from pages p
    where ${isCarrierOf(sql, pageId)} and (g.delivered_at is null or g.delivered_at < g.blocked_at
      or g.delivered_at < p.accepted_at - interval '1 minute')`
}

export async function noteBlock(sql: Sql, pageId: string, said: string): Promise<void> {
  await sql`
    update gateway_states g set blocked_at = greatest(g.blocked_at, p.accepted_at),
      blocked_said = ${withoutNumber(sql, said, sql`p.address`)}
    from pages p where ${isCarrierOf(sql, pageId)}`
}

const ms = (sql: Sql, time: Part) => sql`floor(extract(epoch from ${time}) * 1000)`

const failuresOf = (sql: Sql) => sql`
  case when g.failed_at is not null then jsonb_build_object(
    'at_ms', ${ms(sql, sql`g.failed_at`)}, 'said', g.said, 'is_certain', g.is_certain,
    'unavailable_since_ms', ${ms(sql, sql`g.unavailable_since`)},
    'rejected_numbers', cardinality(g.rejected_numbers), 'affects_alerts', g.affects_alerts) end`

export async function readFailures(sql: Sql, fingerprint: string): Promise<GatewayFailures | null> {
  const [row] = await sql<{ failures: GatewayFailures | null }[]>`
    select ${failuresOf(sql)} as failures from gateway_states g where fingerprint = ${fingerprint}`
  return row?.failures ?? null
}

/** In the given order. It needs a connection that sees all customers. */
export async function readGatewayEvidence(
  sql: Sql,
  gateways: readonly KnownGateway[],
): Promise<GatewayEvidence[]> {
  if (gateways.length === 0) return []
  const rows = await sql<GatewayEvidence[]>`
    select w.name, w.kind, ${failuresOf(sql)} as failures, g.accepted_at as accepted_ms,
      (select jsonb_build_object('id', id, 'at_ms', ${ms(sql, sql`created_at`)}, 'arrived', arrived,
          'is_accepted', state = 'accepted',
          'said', case when receipt->>'delivery' = 'failed' then receipt->>'said' end)
        from sms_tests
        where gateway_fingerprint = w.fingerprint and (customer_id is null or receipt->>'cause' = 'sender')
        order by id desc limit 1) as test,
      case when g.blocked_at is not null
        then jsonb_build_object('at_ms', ${ms(sql, sql`g.blocked_at`)}, 'said', g.blocked_said)
      end as blocked,
      jsonb_build_object(
        'receipt', ${ms(sql, sql`g.delivered_at`)},
        'test', (
          select ${ms(sql, sql`created_at`)} from sms_tests
          where gateway_fingerprint = w.fingerprint and arrived order by id desc limit 1),
        'answer', (
          select ${ms(sql, sql`max(accepted_at)`)} from pages
          where gateway_fingerprint = w.fingerprint and answered_at is not null and doubts = 0)) as arrivals
    from rows from (
        jsonb_to_recordset(${sql.json([...gateways])}) as (name text, kind text, fingerprint text))
      with ordinality as w (name, kind, fingerprint, place)
    left join gateway_states g using (fingerprint)
    order by w.place`
  return [...rows]
}

/** Tests from before version 0.8 have only a gateway's name. They count for its settings at the upgrade. */
export async function adoptEarlierTests(sql: Sql, gateways: readonly KnownGateway[]): Promise<void> {
  const byName = Object.fromEntries(gateways.map(({ name, fingerprint }) => [`named ${name}`, fingerprint]))
  await sql`
    update sms_tests set gateway_fingerprint = ${sql.json(byName)}::jsonb->>gateway_fingerprint
    where customer_id is null and gateway_fingerprint like 'named %'`
}
