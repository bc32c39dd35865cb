/**
 * After `mailscout move`, a start without DATABASE_URL would run on stale data, or on none. The note of the
 * move is beside the database's folder, so it outlasts that.
 */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { writeDurably } from '../../../common/data-files.ts'
import { MailscoutError } from '../../../common/errors.ts'

const notePath = (dataDir: string) => resolve(dataDir, 'database-moved')

export const noteMove = (dataDir: string): void =>
  writeDurably(notePath(dataDir), 'While this file exists, Mailscout does not use its embedded database.\n')

export const wasMoved = (dataDir: string): boolean => existsSync(notePath(dataDir))

export function refuseIfMoved(dataDir: string): void {
  if (!wasMoved(dataDir)) return
  throw new MailscoutError(
    'CONFIG_INVALID',
    'The database was moved to another PostgreSQL server. Set DATABASE_URL as for "mailscout move". To use ' +
      `the embedded one again, which lacks all changes since then, delete ${notePath(dataDir)}.`,
  )
}
