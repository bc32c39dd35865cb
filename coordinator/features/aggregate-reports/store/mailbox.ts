/** How far the report mailbox has been read, and the messages that gave no report. */

import type { Part, Sql } from '../../../store/db/connection.ts'
import { olderThan, type Paging } from '../../../store/db/listing.ts'
import type { Narrowed } from '../../../store/db/narrowed.ts'
import type { DueRows, Selection } from '../../../store/queues/due-rows.ts'
import type { Tables } from '../../../store/tables.ts'
import type { SkipCode } from '../core/report.ts'

type Row = Tables['report_mailbox']
export type Cursor = Pick<Row, 'uid_validity' | 'last_uid'>
export type MailboxState = Row & { skipped: number; is_shared: boolean }

export type Skipped = Pick<Tables['skipped_messages'], 'uid' | 'sender' | 'reason'> &
  Narrowed<Tables['skipped_messages'], { code: SkipCode }> & { received_ms: number }

/** Longer than a task may wait and run by default. */
export const leaseS = 240
const pollS = 300

export const isShared = (sql: Sql): Part =>
  sql`exists (select from customers where deleted_at is null offset 1)`

export async function readMailboxState(sql: Sql): Promise<MailboxState | undefined> {
  const [row] = await sql<MailboxState[]>`
    select *, (select count(*) from skipped_messages) as skipped, ${isShared(sql)} as is_shared
    from report_mailbox`
  return row
}

/** Another account or folder is read from its start. Null: there is no mailbox any more. */
export async function resetMailbox(sql: Sql, account: string | null): Promise<void> {
  const [kept] = await sql`
    update report_mailbox set reader = null, due_at = now(), problem = null, failing_since = null
    where account = ${account} returning true`
  if (kept !== undefined) return
  await sql`delete from report_mailbox`
  await sql`delete from skipped_messages`
  if (account !== null) await sql`insert into report_mailbox (account) values (${account})`
}

export async function expediteReading(sql: Sql): Promise<void> {
  await sql`update report_mailbox set due_at = now() where reader is null`
  await sql`update skipped_messages set retry_at = now() where retry_at is not null`
}

export const mailboxToRead: DueRows = {
  queue: 'report mailbox',
  table: 'report_mailbox',
  alias: 'report_mailbox',
  column: 'due_at',
  key: (sql) => sql`'mailbox'`,
}

export const claimMailbox = (sql: Sql, { isDue }: Selection, account: string, reader: string) =>
  sql<Cursor[]>`
    update report_mailbox set reader = ${reader}, due_at = now() + ${leaseS} * interval '1 s'
    where account = ${account} and ${isDue} returning uid_validity, last_uid`

/** Locks the row and extends the lease. False if the mailbox has changed, or has another reader. */
export async function holdMailbox(sql: Sql, reader: string): Promise<boolean> {
  const { count } = await sql`
    update report_mailbox set due_at = now() + ${leaseS} * interval '1 s' where reader = ${reader}`
  return count > 0
}

/** With another UIDVALIDITY, all messages have new numbers. */
export async function restartReading(sql: Sql, uidValidity: number): Promise<void> {
  await sql`update report_mailbox set uid_validity = ${uidValidity}, last_uid = 0, messages_read = 0`
  await sql`delete from skipped_messages`
}

export type Progress = Pick<Row, 'last_uid' | 'messages' | 'messages_read' | 'reports' | 'duplicates'> & {
  last_report_ms: number | null
}

/** Messages that are read again lie behind the cursor, and do not move it. */
export async function saveProgress(sql: Sql, progress: Progress): Promise<void> {
  const { last_uid, messages, messages_read, reports, duplicates, last_report_ms } = progress
  await sql`
    update report_mailbox set last_uid = greatest(last_uid, ${last_uid}), messages = ${messages},
      messages_read = case when ${last_uid} > last_uid then ${messages_read} else messages_read end,
      duplicates = duplicates + case when ${last_uid} > last_uid then ${duplicates} else 0 end,
      reports = reports + ${reports}, problem = null, failing_since = null,
      last_report_at = greatest(last_report_at, ${last_report_ms}::timestamptz)`
}

/** `uids`: all messages that were read. */
export async function saveSkipped(sql: Sql, uids: number[], skipped: (Skipped & { is_retried: boolean })[]) {
  await sql`delete from skipped_messages where uid = any(${uids}::bigint[])`
  if (skipped.length === 0) return
  await sql`
    insert into skipped_messages (uid, received_at, sender, code, reason, retry_at)
    select uid, to_timestamp(received_ms / 1000), sender, code, reason,
      case when is_retried then now() + interval '1 hour' end
    from jsonb_to_recordset(${sql.json(skipped)})
      as n (uid bigint, received_ms float8, sender text, code text, reason text, is_retried bool)`
}

export async function readDueRetries(sql: Sql, limit: number): Promise<number[]> {
  const rows = await sql<Pick<Skipped, 'uid'>[]>`
    select uid from skipped_messages where retry_at <= now() order by retry_at limit ${limit}`
  return rows.map(({ uid }) => uid)
}

export type Ending = { messages: number } | { problem: string } | 'interrupted'

export async function releaseMailbox(sql: Sql, reader: string, ending: Ending): Promise<void> {
  const next = sql`due_at = now() + ${pollS} * interval '1 s'`
  const outcome =
    ending === 'interrupted'
      ? sql`due_at = now() + interval '5 s'`
      : 'problem' in ending
        ? sql`${next}, problem = ${ending.problem}, failing_since = coalesce(failing_since, now())`
        : sql`${next}, problem = null, failing_since = null, read_at = now(), messages = ${ending.messages},
            messages_read = ${ending.messages}`
  await sql`update report_mailbox set reader = null, ${outcome} where reader = ${reader}`
}

export const listSkipped = (sql: Sql, paging: Paging) =>
  sql<(Skipped & { id: string; retry_ms: number | null })[]>`
    select id, uid, received_at as received_ms, sender, code, reason, retry_at as retry_ms
    from skipped_messages where ${olderThan(sql, paging)} order by id desc limit ${paging.limit + 1}`
