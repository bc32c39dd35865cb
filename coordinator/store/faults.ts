/** What a failed statement means to its caller. */

const connectionFaults = new Set([
  // postgres.js
  'CONNECT_TIMEOUT',
  'CONNECTION_CLOSED',
  'CONNECTION_DESTROYED',
  'CONNECTION_ENDED',
  // The system; ENOENT: no socket file yet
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

/**
 * The server could not be reached or went away. The statement may succeed later, or may have succeeded
 * already.
 */
export const isConnectionFault = (error: unknown): boolean =>
  connectionFaults.has(errorCode(error)) || errorCode(error).startsWith('08')

/** Among errors of any origin: the codes of the system mean the database only if a statement has them. */
export const isDatabaseAway = (error: unknown): boolean =>
  errorCode(error) === 'DATABASE_UNAVAILABLE' ||
  (isConnectionFault(error) && (!errorCode(error).startsWith('E') || 'query' in (error as object)))

/**
 * postgres.js queries the array types on each new connection, and nobody handles the error if that fails (see
 * fetchArrayTypes in its connection.js). Nothing is lost: the statement that needed the connection fails or
 * waits on its own, and the next connection queries again.
 */
export const isUnheardFault = (error: unknown): boolean =>
  isConnectionFault(error) && String((error as { query?: unknown }).query).includes('pg_catalog.pg_type')

/** Serialization failure or deadlock: the transaction was rolled back and can be run again. */
export const isLostRace = (error: unknown): boolean => ['40001', '40P01'].includes(errorCode(error))

/** Insufficient privilege. */
export const isForbidden = (error: unknown): boolean => errorCode(error) === '42501'

/** Unique violation, of any index or of the one that `constraint` names. */
export const isDuplicate = (error: unknown, constraint?: string): boolean =>
  errorCode(error) === '23505' &&
  (constraint === undefined || (error as { constraint_name?: string }).constraint_name === constraint)
