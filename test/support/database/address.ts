import type { DatabaseAddress, Session } from '../../../coordinator/store/db/connection.ts'

/** The address of another database on the same server. */
export function inDatabase(address: DatabaseAddress, database: string): DatabaseAddress {
  if (typeof address !== 'string') return { ...address, database }
  const url = new URL(address)
  url.pathname = `/${database}`
  return url.href
}

/** Runs statements as the connecting user itself, when a test prepares or damages something. */
export const adminSession: Session = {
  name: 'test',
  connectionsMax: 2,
  customer: '*',
  statementMsMax: 30_000,
  lockMsMax: 30_000,
}

/**
 * The address of the same database for another user. The embedded server trusts its socket and asks for no
 * password.
 */
export function asUser(address: DatabaseAddress, user: string, password: string): DatabaseAddress {
  if (typeof address !== 'string') return { ...address, user }
  const url = new URL(address)
  url.username = user
  url.password = password
  return url.href
}
