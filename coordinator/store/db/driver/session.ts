/** The settings that every connection gets when it starts, and the check that they took effect. */

import type postgres from 'postgres'
import { WrongSessionError } from '../errors.ts'

export type SessionSettings = {
  /** What `pg_stat_activity` shows. */
  name: string
  /** The role of the session; the connecting user if absent. */
  role?: string
  /** `*` makes row-level security show all customers' rows. If absent, it shows none. */
  customer?: '*'
  statementMsMax: number
  lockMsMax: number
  /** Has the settings of `preferIndexes` and `planOnce` (db/batch.ts) for all of its statements. */
  isByIndex?: true
}

/** A transaction whose client has died must not hold its locks for long. */
const idleInTransactionMsMax = 30_000

const byIndexSettings = {
  enable_seqscan: 'off',
  enable_bitmapscan: 'off',
  plan_cache_mode: 'force_generic_plan',
}

/** Settings from the URL override ours, except those that isolate customers. */
export const sessionParameters = (
  session: SessionSettings,
  ofUrl: Readonly<Record<string, string>>,
): Record<string, string | number> => ({
  application_name: `mailscout ${session.name}`,
  TimeZone: 'UTC',
  DateStyle: 'ISO',
  // JIT compilation takes longer than any of our statements, and large tables make the planner choose it.
  jit: 'off',
  ...(session.isByIndex && byIndexSettings),
  statement_timeout: session.statementMsMax,
  lock_timeout: session.lockMsMax,
  idle_in_transaction_session_timeout: idleInTransactionMsMax,
  ...ofUrl,
  'app.customer': session.customer ?? '',
  // Last, because the role may not be allowed to change the others.
  ...(session.role === undefined ? {} : { role: session.role }),
})

const timeouts = ['statement_timeout', 'lock_timeout', 'idle_in_transaction_session_timeout'] as const

type Effective = Record<
  'role' | 'app.customer' | 'TimeZone' | 'DateStyle' | (typeof timeouts)[number],
  string
> & { statement_ms: number }

/**
 * Throws WrongSessionError, or returns the statement timeout in ms. `sent` is our settings merged with those
 * of DATABASE_URL, which may set other timeouts.
 */
export async function verifySession(
  sql: postgres.ISql,
  session: SessionSettings,
  sent: Readonly<Record<string, unknown>>,
): Promise<number> {
  const [effective] = await sql<[Effective]>`
    select current_user::text as role, coalesce(current_setting('app.customer', true), '') as "app.customer",
      current_setting('TimeZone') as "TimeZone", current_setting('DateStyle') as "DateStyle",
      current_setting('statement_timeout') as statement_timeout,
      current_setting('lock_timeout') as lock_timeout,
      current_setting('idle_in_transaction_session_timeout') as idle_in_transaction_session_timeout,
      extract(epoch from current_setting('statement_timeout')::interval)::float8 * 1000 as statement_ms`
  const checks: [keyof Effective, boolean][] = [
    ['role', session.role === undefined || effective.role === session.role],
    ['app.customer', effective['app.customer'] === (session.customer ?? '')],
    ['TimeZone', /^(Etc\/)?(UTC|GMT)$/i.test(effective.TimeZone)],
    ['DateStyle', effective.DateStyle.startsWith('ISO')],
    ...timeouts.map((name): [keyof Effective, boolean] => [
      name,
      effective[name] !== '0' || Number(sent[name]) === 0,
    ]),
  ]
  const wrong = checks.filter(([, isRight]) => !isRight).map(([name]) => `${name} is "${effective[name]}"`)
  if (wrong.length > 0) throw new WrongSessionError(wrong.join(', '))
  return effective.statement_ms
}
