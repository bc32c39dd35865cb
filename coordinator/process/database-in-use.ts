/**
 * A data directory that has been in use never gets a new database, except from a restore. An empty
 * installation would look healthy, and alert nobody.
 */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeDurably } from '../../common/data-files.ts'
import { isoTime } from '../../common/durations.ts'
import { errorMessage, MailscoutError } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type MissingDatabase, missingDatabaseText } from '../core/operations/missing-database.ts'
import { type DatabaseAddress, describeAddress, type Sql } from '../store/db/connection.ts'
import { hasSchema } from '../store/db/migrate.ts'
import { refuseIfMoved, wasMoved } from '../store/embedded/moved.ts'
import { mayHaveData } from '../store/embedded/place.ts'

type Site = {
  config: { dataDir: string; databaseUrl: DatabaseAddress | null }
  runtime: Runtime
  logger: Logger
}

/** Says where the database was at the last start. */
const noteName = 'database-in-use'
const embedded = 'embedded'

/**
 * Each is written only once the database has its tables, so an interrupted first start leaves none. Releases
 * up to 0.8 wrote no note. The other keys may be older than the database.
 */
const signsOfUse = [
  noteName,
  'keys/root.pem',
  'settings-cache.json',
  'probe/identity.json',
  'backups/mailscout-*.backup',
]
const entriesOfInstallation = [
  noteName,
  'keys',
  'settings-cache.json',
  'probe',
  'backups',
  'backup-folders',
  'postgres',
]

const hasBeenInUse = (dataDir: string): boolean => globSync(signsOfUse, { cwd: dataDir }).length > 0

const whereIs = ({ config }: Site): string =>
  config.databaseUrl === null ? embedded : describeAddress(config.databaseUrl)

function readNote(dataDir: string): string | null {
  try {
    return readFileSync(join(dataDir, noteName), 'utf8').trim() || null
  } catch {
    return null
  }
}

/** Never throws, because a full disk must not stop alerting. */
export function noteDatabaseInUse(site: Site): void {
  const { dataDir } = site.config
  if (!existsSync(dataDir) || readNote(dataDir) === whereIs(site)) return
  try {
    writeDurably(join(dataDir, noteName), `${whereIs(site)}\n`)
  } catch (error) {
    site.logger.warn(`${join(dataDir, noteName)} was not written: ${errorMessage(error)}`)
  }
}

/** Call it before the embedded server starts, which would make a database. Throws DATABASE_MISSING. */
export function refuseMissingEmbedded(site: Site): void {
  const { dataDir, databaseUrl } = site.config
  if (databaseUrl !== null) return
  refuseIfMoved(dataDir)
  if (hasBeenInUse(dataDir) && !mayHaveData(dataDir)) throw missing(site, 'is missing')
}

/** Throws DATABASE_MISSING. */
export async function refuseEmptyDatabase(site: Site, sql: Sql): Promise<void> {
  // In this order, because another coordinator may be making the tables, and then the keys.
  if (hasBeenInUse(site.config.dataDir) && !(await hasSchema(sql))) throw missing(site, 'is empty')
}

/** Adds the advice if the server has answered that it has no such database. Other errors stay as they are. */
export function explainDropped(site: Site, error: unknown): unknown {
  const state = error instanceof Error && (error.cause as { code?: unknown } | undefined)?.code
  const isDropped = state === '3D000' && site.config.databaseUrl !== null
  return isDropped && hasBeenInUse(site.config.dataDir) ? missing(site, 'does not exist') : error
}

function otherDatabase(site: Site): MissingDatabase['other'] {
  const { dataDir, databaseUrl } = site.config
  const last = readNote(dataDir) ?? embedded
  if (last === whereIs(site)) return null
  if (last !== embedded) return { kind: 'external', description: last }
  return databaseUrl !== null && mayHaveData(dataDir) && !wasMoved(dataDir) ? { kind: 'embedded' } : null
}

function missing(site: Site, state: MissingDatabase['state']): MailscoutError {
  const { dataDir, databaseUrl } = site.config
  const text = missingDatabaseText({
    dataDir,
    database:
      databaseUrl === null
        ? `The embedded database in ${join(dataDir, 'postgres')}`
        : `The database at ${whereIs(site)}`,
    state,
    entries: entriesOfInstallation.filter((name) => existsSync(join(dataDir, name))),
    other: otherDatabase(site),
    aside: `former-${isoTime(site.runtime.wallMs()).slice(0, 19).replaceAll(':', '')}Z`,
  })
  return new MailscoutError('DATABASE_MISSING', text)
}
