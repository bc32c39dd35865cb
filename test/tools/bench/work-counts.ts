/** Counts a coordinator's work in its database. Unlike times, these figures vary little between machines. */
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { only } from '../../../coordinator/store/db/listing.ts'

/** `lookUps`: how often an index or a table was searched. Each partition counts on its own. */
export type Work = Record<'evaluations' | 'alertingRuns' | 'statements' | 'lookUps' | 'rowsRead', number>

const listsStatements = process.argv.includes('--statements')

/** The server must have been started with these. */
export const countingSettings = {
  shared_preload_libraries: 'pg_stat_statements',
  'pg_stat_statements.track_planning': String(listsStatements),
}

/** The name by which the database knows the connections of a second coordinator. */
export const secondName = 'second'

/** Every evaluation saves `judged_at`, and every alerting run has one statement that saves `is_live`. */
export async function startCounting(admin: Sql): Promise<void> {
  await admin.unsafe(`
    create schema counts;
    create extension pg_stat_statements schema counts;
    create sequence counts.evaluations;
    create sequence counts.alerting_runs;
    create sequence counts.evaluations_of_second;
    create sequence counts.alerting_runs_of_second;
    create function counts.add() returns trigger language plpgsql security definer as $$ begin
      perform nextval(tg_argv[0]), case when current_setting('application_name') = '${secondName}'
        then nextval(tg_argv[0] || '_of_second') end;
      return null;
    end $$;
    create trigger counted after update of judged_at on monitor_states
      for each row execute function counts.add('counts.evaluations');
    create trigger counted after update of is_live on escalations
      for each statement execute function counts.add('counts.alerting_runs')`)
}

/** Since `before`, or since the start. A busy connection reports its reads up to a second late. */
export async function readWork(admin: Sql, before?: Work): Promise<Work> {
  const now = only(
    await admin<Work[]>`
      select coalesce(pg_sequence_last_value('counts.evaluations'), 0) as evaluations,
        coalesce(pg_sequence_last_value('counts.alerting_runs'), 0) as "alertingRuns",
        (select sum(calls)::int8 from counts.pg_stat_statements(false)) as statements,
        sum(pg_stat_get_numscans(oid))::int8 as "lookUps",
        sum(pg_stat_get_tuples_returned(oid))::int8 as "rowsRead"
      from pg_class where relnamespace = 'public'::regnamespace and relkind in ('r', 'i')`,
  )
  return mapWork(now, (count, name) => count - (before?.[name] ?? 0))
}

/** The second coordinator's part of `readWork`. */
export const readWorkOfSecond = async (admin: Sql) =>
  only(
    await admin<Pick<Work, 'evaluations' | 'alertingRuns'>[]>`
      select coalesce(pg_sequence_last_value('counts.evaluations_of_second'), 0) as evaluations,
        coalesce(pg_sequence_last_value('counts.alerting_runs_of_second'), 0) as "alertingRuns"`,
  )

export const forEachOf = (monitors: number, work: Work): Work =>
  mapWork(work, (count) => Number((count / monitors).toPrecision(3)))

const mapWork = (work: Work, change: (count: number, name: keyof Work) => number): Work =>
  Object.fromEntries(
    Object.entries(work).map(([name, count]) => [name, change(count, name as keyof Work)]),
  ) as Work

/** With `--statements`, prints where the database's time and reads have gone since the last call. */
export async function printCostliest(admin: Sql): Promise<void> {
  if (!listsStatements) return
  const statements = await admin<
    { ms: number; plan_ms: number; calls: number; rows: number; text: string }[]
  >`
    select round(total_exec_time + total_plan_time) as ms, round(total_plan_time) as plan_ms, calls, rows,
      left(regexp_replace(query, '\\s+', ' ', 'g'), 150) as text
    from counts.pg_stat_statements order by 1 desc limit 30`
  for (const { ms, plan_ms, calls, rows, text } of statements)
    console.error(`${ms} ms (${plan_ms} planning), ${calls} calls, ${rows} rows: ${text}`)
  const relations = await admin<{ name: string; scans: number; rows: number }[]>`
    select relname::text as name, pg_stat_get_numscans(oid) as scans, pg_stat_get_tuples_returned(oid) as rows
    from pg_class where relnamespace = 'public'::regnamespace order by 3 desc limit 12`
  for (const { name, scans, rows } of relations)
    console.error(`${name} so far: ${scans} look-ups, ${rows} rows`)
  await admin`select counts.pg_stat_statements_reset()`
}
