/** Which coordinator makes the backups, and what it last found. */
import type { BackupState, DailyBackups } from '../../core/operations/daily-backups.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'

/** Longer than for other work, because a change of the maker may throw away hours of it. */
const hasMaker = (sql: Sql) => sql`
  exists (select from coordinators c where c.id = maker_id and c.seen_at > now() - interval '30 seconds')`

export const readBackupState = async (sql: Sql): Promise<BackupState> =>
  only(
    await sql<BackupState[]>`
      select began_ms, listed_since_ms, folder, has_passphrase, is_on_data_disk, files, was_tried, problem,
        commands, requests, requests_served, is_writing and ${hasMaker(sql)} as is_writing,
        case when ${hasMaker(sql)} then maker_id end as maker_id,
        case when exists (
          select from coordinators c where c.id <> maker_id and c.seen_at > now() - interval '30 seconds'
        ) then host end as host
      from backup_state`,
  )

/** Null if no running coordinator makes any. One that `makesBackups` is about to take the task over. */
export async function readBackups(sql: Sql, makesBackups = false): Promise<DailyBackups | null> {
  const state = await readBackupState(sql)
  return makesBackups || state.maker_id !== null ? state : null
}

type Maker = { id: string; host: string; folder: string; has_passphrase: boolean }

/** Does nothing while another coordinator has the task. What that one found may not hold here. */
export async function takeOverBackups(sql: Sql, { id, host, folder, has_passphrase }: Maker): Promise<void> {
  await sql`
    update backup_state set maker_id = ${id}, host = ${host}, folder = ${folder},
      has_passphrase = ${has_passphrase}, files = case when folder = ${folder} then files else '[]' end,
      was_tried = false, is_writing = false, problem = null, commands = '{}'
    where not ${hasMaker(sql)}`
}

export type BackupReport = Partial<Omit<DailyBackups, 'host' | 'folder' | 'has_passphrase' | 'requests'>>

/** Does nothing unless `makerId` has the task. */
export async function saveBackupReport(sql: Sql, makerId: string, report: BackupReport): Promise<void> {
  await sql`
    update backup_state s
    set (is_on_data_disk, files, was_tried, is_writing, problem, commands, requests_served) = (
      select is_on_data_disk, files, was_tried, is_writing, problem, commands, requests_served
      from jsonb_populate_record(s, ${sql.json(report)}))
    where maker_id = ${makerId}`
}

/** After a failure, the outcome is unknown again, which does not end its fault. */
export async function requestBackup(sql: Sql): Promise<void> {
  await sql`
    update backup_state
    set requests = requests + 1, was_tried = was_tried and problem is null, problem = null, commands = '{}'`
}
