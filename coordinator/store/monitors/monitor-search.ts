import type { Labels } from '../../core/access/labels.ts'
import { statuses } from '../../core/monitors/display-status.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'
import { hasLabels } from './labels.ts'
import { type Maintained, readMaintained } from './maintenance.ts'
import { groupName, targetDomain } from './monitor-columns.ts'

/** One word of a search. `ascii` is its form as a mail domain. */
export type SearchWord = { text: string; ascii: string }

export type MonitorFilter = {
  words: readonly SearchWord[]
  /** Matches any of these. Undefined matches all. */
  decisions: readonly string[] | undefined
  statuses: readonly string[] | undefined
  ids: readonly string[] | undefined
  group: string | undefined
  /** Those that test this domain, or are in a mail system of that name. */
  domain?: SearchWord | undefined
  external_id?: string | undefined
  labels?: Labels | undefined
}

/**
 * Conditions on `monitors m`, and on `monitor_states s` if that is joined. Nearly all monitors are up, and
 * for those the join is not needed.
 */
type StatusColumns = { decision: Part; paused: Part }
export const asDecided = (sql: Sql): StatusColumns => ({
  decision: sql`s.decision`,
  paused: sql`s.decision_reason = 'paused'`,
})
const up = (sql: Sql): StatusColumns => ({
  decision: sql`'up'::text`,
  paused: sql`false`,
})

/** Must match the predicate of the index `monitor_states_not_up`. */
export const isNotUp = (sql: Sql): Part => sql`(s.decision <> 'up' or ${asDecided(sql).paused})`

export const isMaintained = (sql: Sql, { customer_ids, monitor_ids }: Maintained): Part =>
  sql`(m.customer_id = any(${customer_ids}::uuid[]) or m.id = any(${monitor_ids}::uuid[]))`

/** One of the statuses in core/monitors/display-status.ts. */
export const statusOf = (sql: Sql, { decision, paused }: StatusColumns, maintained: Maintained): Part => sql`
  case when ${paused} then 'paused'
  when ${isMaintained(sql, maintained)} then 'maintenance'
  else ${decision} end`

export function matches(
  sql: Sql,
  whose: Whose,
  filter: MonitorFilter,
  maintained: Maintained,
  statusColumns = asDecided(sql),
): Part {
  const { words, decisions, statuses: wanted, ids, group, domain, external_id, labels } = filter
  return [
    ...(external_id === undefined ? [] : [sql`m.external_id = ${external_id}`]),
    ...(labels === undefined ? [] : [hasLabels(sql, labels, whose)]),
    ...(ids === undefined ? [] : [sql`m.id = any(${[...ids]}::uuid[])`]),
    ...(group === undefined ? [] : [sql`${groupName(sql)} = ${group}`]),
    ...(domain === undefined ? [] : [isOfDomain(sql, domain)]),
    ...words.map((word) => has(sql, word, statusColumns)),
    ...(decisions === undefined ? [] : [sql`${statusColumns.decision} = any(${[...decisions]}::text[])`]),
    ...(wanted === undefined
      ? []
      : [sql`${statusOf(sql, statusColumns, maintained)} = any(${[...wanted]}::text[])`]),
  ].reduce((all, one) => sql`${all} and ${one}`, sql`true`)
}

export const isOfDomain = (sql: Sql, { text, ascii }: SearchWord): Part =>
  sql`(${targetDomain(sql)} = ${ascii} or ${groupName(sql)} in (${text}, ${ascii}))`

/** Matches part of the name, target, mail system or customer, or an exact incident code or `decision`. */
function has(sql: Sql, { text, ascii }: SearchWord, { decision }: StatusColumns): Part {
  const inAscii = ascii === text ? sql`` : sql`or strpos(m.search_text, ${ascii}) > 0`
  const isDecision = decisions.includes(text) ? sql`or ${decision} = ${text}` : sql``
  return sql`(
    strpos(m.search_text, ${text}) > 0 ${inAscii}
    or m.mail_system_id in (select id from mail_systems where strpos(lower(name), ${text}) > 0)
    or m.customer_id in (select id from customers where strpos(lower(name), ${text}) > 0)
    or m.id in (select monitor_id from incidents where code = ${text.toUpperCase()})
    ${isDecision})`
}

/** For any other word, `decision` is not read, which is faster. */
const decisions: readonly string[] = statuses

export type WorstFirstCursor = { place: number; id: string }
export type WorstFirstPaging = { after: WorstFirstCursor | undefined; limit: number; isGrouped: boolean }

/** 1-based, like PostgreSQL arrays. Monitors that are up get this rank even during maintenance. */
const rankOfUp = statuses.indexOf('up') + 1

/**
 * Returns up to `limit` + 1 monitors: those that are not up, worst first, and then the others by customer.
 * Ties are sorted by name, or with `isGrouped` by group and name.
 */
export async function findWorstFirst(
  sql: Sql,
  whose: Whose,
  filter: MonitorFilter,
  { after, limit, isGrouped }: WorstFirstPaging,
): Promise<WorstFirstCursor[]> {
  const maintained = await readMaintained(sql, whose)
  // No name has a line break, which sorts before every character that a name can have.
  const name = isGrouped ? sql`(${groupName(sql)} || chr(10) || m.name)` : sql`m.name`
  const from = {
    place: after?.place ?? 0,
    id: after?.id ?? firstId,
    ...(await namesOf(sql, whose, after?.id, name)),
  }
  const present = sql`${ofCustomer(sql, whose, 'm.customer_id')} and m.deleted_at is null`
  const place = sql`array_position(${[...statuses]}::text[], ${statusOf(sql, asDecided(sql), maintained)})`
  const troubled =
    from.place >= rankOfUp
      ? []
      : await sql<WorstFirstCursor[]>`
        select ${place} as place, m.id
        from monitor_states s
        join monitors m on m.customer_id = s.customer_id and m.id = s.monitor_id
        where ${isNotUp(sql)} and ${present} and ${matches(sql, whose, filter, maintained)}
          and (${place}, ${name} collate "C", m.id) > (${from.place}, ${from.name}, ${from.id}::uuid)
        order by place, ${name} collate "C", m.id limit ${limit + 1}`
  if (troubled.length > limit || !mayBeUp(filter)) return troubled
  const byCustomer = sql`c.name collate "C", c.id`
  const later =
    from.place < rankOfUp
      ? sql`true`
      : sql`(${byCustomer}) >= (${from.customer_name}, ${from.customer_id}::uuid)
        and (c.id <> ${from.customer_id} or (${name} collate "C", m.id) > (${from.name}, ${from.id}::uuid))`
  const others = await sql<WorstFirstCursor[]>`
    select ${rankOfUp}::int as place, m.id from customers c join monitors m on m.customer_id = c.id
    where ${present} and ${matches(sql, whose, filter, maintained, up(sql))} and ${later}
      and not exists (
        select from monitor_states s
        where s.customer_id = m.customer_id and s.monitor_id = m.id and ${isNotUp(sql)})
    order by ${byCustomer}, ${name} collate "C", m.id limit ${limit + 1 - troubled.length}`
  return [...troubled, ...others]
}

const firstId = '00000000-0000-0000-0000-000000000000'

const mayBeUp = ({ decisions, statuses: wanted }: MonitorFilter): boolean =>
  (decisions?.includes('up') ?? true) &&
  (wanted?.some((each) => each === 'up' || each === 'maintenance') ?? true)

/** Works for a deleted monitor too, so that the next page can start after it. */
async function namesOf(sql: Sql, whose: Whose, id: string | undefined, name: Part) {
  const first = { name: '', customer_id: firstId, customer_name: '' }
  if (id === undefined) return first
  const [row] = await sql<(typeof first)[]>`
    select ${name} as name, customer_id, c.name as customer_name
    from monitors m join customers c on c.id = customer_id
    where m.id = ${id} and ${ofCustomer(sql, whose)}`
  return row ?? first
}
