import { MailscoutError } from '../../../common/errors.ts'
import type { DatabaseProblem } from '../../core/operations/self-monitoring.ts'

export class WrongSessionError extends MailscoutError {
  constructor(mismatch: string) {
    super(
      'DATABASE_UNAVAILABLE',
      `The database connection does not keep its own session (${mismatch}). ` +
        'This happens behind a pooler such as PgBouncer in transaction or statement mode. Mailscout needs ' +
        'the session for its role, its timeouts and LISTEN. Set pool_mode = session, or point DATABASE_URL ' +
        "directly at PostgreSQL (your provider's direct or session address).",
    )
  }
}

const connectionErrors = new Set([
  // postgres.js
  'CONNECT_TIMEOUT',
  'CONNECTION_CLOSED',
  'CONNECTION_DESTROYED',
  'CONNECTION_ENDED',
  // The operating system (ENOENT: no socket file yet)
  'ECONNREFUSED',
  'ECONNRESET',
  'EPIPE',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOENT',
  'ENOTFOUND',
  'EAI_AGAIN',
  // The server: shut down, crashed, starting up, too many connections
  '57P01',
  '57P02',
  '57P03',
  '53300',
])

const errorCode = (error: unknown): string => {
  const code = (error as { code?: unknown } | undefined)?.code
  return typeof code === 'string' ? code : ''
}

/** The server was unreachable or the connection dropped. The statement may still have succeeded. */
export const isConnectionLost = (error: unknown): boolean =>
  connectionErrors.has(errorCode(error)) || errorCode(error).startsWith('08')

/** Classifies an error that keeps the process from writing. */
export function problemOf(error: unknown): DatabaseProblem {
  if (error instanceof WrongSessionError) return 'wrong_session'
  if (errorCode(error) === '53100') return 'disk_full'
  return errorCode(error) === '25006' ? 'read_only' : 'unavailable'
}

/** The server responds, but is read-only, out of disk space or does not keep our session. */
export const isServerUnusable = (error: unknown): boolean => problemOf(error) !== 'unavailable'

/** The cause is the connection or the server, not the statement, which may succeed later. */
export const isConnectionError = (error: unknown): boolean =>
  isConnectionLost(error) || isServerUnusable(error)

/** PgBouncer uses one code for everything, including unknown `options` and a wrong password. */
export const isPoolerRefusal = (error: unknown): boolean =>
  errorCode(error) === '08P01' && /startup parameter|authentication failed/.test((error as Error).message)

/** For errors of any origin. Operating system codes count only if the error comes from a query. */
export const isDatabaseUnavailable = (error: unknown): boolean =>
  errorCode(error) === 'DATABASE_UNAVAILABLE' ||
  (isConnectionError(error) && (!errorCode(error).startsWith('E') || 'query' in (error as object)))

/**
 * postgres.js queries the array types on each new connection, and nobody handles the error if that fails (see
 * fetchArrayTypes in its connection.js). Nothing is lost: the statement that needed the connection fails or
 * waits on its own, and the next connection queries again.
 */
export const isUnhandledDriverError = (error: unknown): boolean =>
  isConnectionError(error) && String((error as { query?: unknown }).query).includes('pg_catalog.pg_type')

/** Serialization failure or deadlock: the transaction was rolled back and can be run again. */
export const isLostRace = (error: unknown): boolean => ['40001', '40P01'].includes(errorCode(error))

/** Insufficient privilege. */
export const isForbidden = (error: unknown): boolean => errorCode(error) === '42501'

/** Unique violation, of any index or of the one that `constraint` names. */
export const isDuplicate = (error: unknown, constraint?: string): boolean =>
  errorCode(error) === '23505' &&
  (constraint === undefined || (error as { constraint_name?: string }).constraint_name === constraint)
