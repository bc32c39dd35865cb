/** What must have been renewed or deleted by now, according to the manual. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { dayMs, isoTime } from '../../../../common/durations.ts'
import type { Database } from '../../../installations/system/lab/database.ts'
import type { Installation } from './installation.ts'
import { askProbeStore } from './probe-store.ts'

const olderThan = (table: string, column: string, days: number, condition = 'true') =>
  `select from ${table} where ${condition} and ${column} < now() - interval '${days} days'`
const weeks = `select to_date(right(relname, 8), 'YYYYMMDD') as until from pg_class
  where relkind = 'r' and relname ~ 'results_until_[0-9]{8}$'`
const wasReplaced = `exists (select from probe_certificates
  where probe_id = c.probe_id and not_after > c.not_after and not_before < now() - interval '1 day')`

/** Each query finds rows if its problem exists. */
const problems: Record<string, string> = {
  'a week of results is older than 90 days': olderThan(`(${weeks}) w`, 'until', 91),
  'next week has no partition': `select where not exists (
    select from (${weeks}) w where until > now() + interval '1 week')`,
  'hourly roll-ups are older than 92 days': olderThan('rollups', 'start_at', 93, "period = 'hour'"),
  'the roll-ups are behind': olderThan('history', 'rolled_up_until', 1),
  'test requests are older than 11 days': olderThan('jobs', 'created_at', 11),
  'self-checks are older than 11 days': olderThan('control_trips', 'started_at', 11),
  'ended assignments are older than 11 days': olderThan('assignments', 'withdrawn_at', 12),
  'closed warnings are older than 90 days': olderThan('findings', 'closed_at', 91),
  'expired sessions are kept': olderThan('sessions', 'expires_at', 1),
  // A probe's last one stays. After a jump, the tidying up may run before the renewal.
  'expired probe certificates are kept': olderThan('probe_certificates c', 'not_after', 2, wasReplaced),
  'a probe has no certificate for the next week': `select from probes p where enrolled_at is not null
    and not exists (
      select from probe_certificates where probe_id = p.id and not_after > now() + interval '6 days')`,
  'work keeps failing': 'select from failed_items',
}

export async function findOverdue(
  { dataFolder, probeFolders }: Installation,
  database: Database,
  nowMs: number,
): Promise<string[]> {
  const checks = Object.entries(problems).map(([name, query]) => `select '${name}' where exists (${query})`)
  const found = (await database.query(checks.join(' union all '), 'mailscout')).split('\n').filter(Boolean)
  const backups = readdirSync(join(dataFolder, 'backups'))
  if (backups.length > 7) found.push(`there are ${backups.length} backups`)
  if (!backups.some((name) => name.includes(isoTime(nowMs).slice(0, 10)))) found.push('today has no backup')
  const oldTests = `select count(*) from tests where ended_at < ${nowMs - 2 * dayMs}`
  if (probeFolders.some((folder) => askProbeStore(folder, oldTests) > 0))
    found.push('a probe keeps old tests')
  return found
}
