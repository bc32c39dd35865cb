/** The commands that transfer the database and keys in one file. */

import { existsSync, lchownSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { isoTime } from '../../common/durations.ts'
import { isMailscoutError, MailscoutError } from '../../common/errors.ts'
import { uuidv7 } from '../../common/runtime.ts'
import { writePrivateFile } from '../../common/wire/keys.ts'
import type { CoordinatorOptions } from '../app.ts'
import type { CoordinatorConfig } from '../config.ts'
import { mayBeHeld } from '../core/operations/dead-host.ts'
import { type Backup, readBackup, writeBackup } from '../process/backup/file.ts'
import { type ShowProgress, withProgress } from '../process/backup/progress.ts'
import { refuseEmptyDatabase, refuseMissingEmbedded } from '../process/database-in-use.ts'
import { loadSnapshot, openSnapshot } from '../store/db/backup.ts'
import type { DatabaseAddress, Sql } from '../store/db/connection.ts'
import { asAdministrator } from '../store/db/database.ts'
import { prepareRoles } from '../store/db/roles.ts'
import { type Change, changeVersion, replaceUnreadable } from '../store/embedded/change-version.ts'
import { runningConnection, startEmbeddedPostgres } from '../store/embedded/embedded.ts'
import { noteMove } from '../store/embedded/moved.ts'
import { forgetDeadHostAlerts, listIfMigrated } from '../store/operations/dead-host.ts'
import { logRestore } from '../store/operations/restores.ts'

export type BackupOptions = Pick<CoordinatorOptions, 'logger' | 'runtime' | 'write'> & {
  config: Pick<CoordinatorConfig, 'dataDir' | 'programPath' | 'secretKeys' | 'secretKeyFile'> & {
    databaseUrl: DatabaseAddress | null
    backups: Pick<CoordinatorConfig['backups'], 'passphrase'>
  }
  progress?: ShowProgress
}

/** Short, because the commands are interactive and can be retried. */
const waitMs = 5000

/** Coordinators can keep running. No migrations are applied, so this also works before an upgrade. */
export async function backUp(options: BackupOptions, path: string): Promise<void> {
  const { config, write } = options
  const keys = installedKeys(config.dataDir)
  await atInstalledDatabase(options, (address) => save(options, address, keys, path))
  const advice =
    config.backups.passphrase === null
      ? 'Keep it secret: it gives full access. Set MAILSCOUT_BACKUP_PASSPHRASE to encrypt it.'
      : 'It is encrypted, and cannot be restored without the passphrase.'
  write(`${path} contains the database and the keys. ${advice}\n`)
  if ((config.secretKeys ?? config.secretKeyFile) !== null)
    write('The password encryption key comes from a setting and is not included: back it up separately.\n')
}

export async function restore(options: BackupOptions, path: string): Promise<void> {
  const backup = await read(options, path)
  let wasRunning = true
  let wasScheduled = false
  const announce = async (sql: Sql) => {
    wasRunning = (await logRestore(sql, uuidv7(options.runtime), backup.made_at)).was_running
    // With the same sequence ID, a test copy would postpone the alert of the real installation.
    const alerts = await listIfMigrated(sql)
    wasScheduled = alerts.some((alert) => mayBeHeld(alert, Date.parse(backup.made_at)))
    await forgetDeadHostAlerts(sql, alerts)
  }
  const fill: Work = (address) => load(options, backup, address, announce)
  const change =
    options.config.databaseUrl === null && (await replaceUnreadable({ ...options, ...options.config }, fill))
  if (change) options.write(changeText(change))
  else await atDatabase(options, fill)
  options.write(restoredText(backup))
  const lead = wasRunning ? 'Warning' : 'Mailscout was stopped during this backup. If it has run since'
  options.write(
    `${lead}: API keys, ` +
      'sessions, probes and status page links that were revoked after this backup was made work again, and ' +
      'deleted customers are back. The dashboard has a checklist.\n',
  )
  if (wasScheduled)
    options.write(
      'This installation schedules a dead-host alert of its own. That of the original may still arrive, up ' +
        'to an hour after the original has stopped.\n',
    )
}

const read = async (options: BackupOptions, path: string): Promise<Backup> =>
  withProgress(await readBackup(path, options.config.backups.passphrase), 'Restoring', options)

/** A move or an upgrade of the database undoes nothing, so it has no `announce`. */
async function load(
  options: BackupOptions,
  backup: Backup,
  address: DatabaseAddress,
  announce?: (sql: Sql) => Promise<void>,
): Promise<void> {
  await asAdministrator({ ...options, address, waitMs }, async (pool) => {
    await prepareRoles(pool)
    await pool.begin(async (sql) => {
      await loadSnapshot(sql, backup, announce && (() => announce(sql)))
      // Write the keys before the commit, so that a restore that fails here can be repeated.
      putKeys(options, backup.keys)
    })
  })
}

const restoredText = ({ made_at }: Backup): string =>
  `Restored the backup from ${made_at}. Start Mailscout with the same settings.\n`

const changeText = ({ major, kept }: Change): string =>
  kept === undefined
    ? `The database already uses PostgreSQL ${major}.\n`
    : `The database now uses PostgreSQL ${major}. The old one is kept in ${kept}: delete it once all works.\n`

/** Moves the embedded database to version `to`, by default the newest. Throws CONFLICT if it runs. */
export async function upgradeDatabase(options: BackupOptions, to?: number): Promise<void> {
  const { config } = options
  const keys = installedKeys(config.dataDir)
  refuseMissingEmbedded(options)
  const path = join(config.dataDir, `before-upgrade-${options.runtime.wallMs()}.backup`)
  const steps: Parameters<typeof changeVersion>[1] = {
    to,
    save: (address) => save(options, address, keys, path),
    load: async (address) => load(options, await read(options, path), address),
  }
  const change =
    config.databaseUrl === null &&
    (await changeVersion({ ...options, ...config }, steps).finally(() => rmSync(path, { force: true })))
  if (!change)
    throw new MailscoutError('CONFIG_INVALID', 'This installation does not use the embedded database.')
  options.write(changeText(change))
}

/** Copies the embedded database to DATABASE_URL and leaves it unchanged. Throws CONFLICT if it is running. */
export async function move(options: BackupOptions): Promise<void> {
  const { config } = options
  if (config.databaseUrl === null)
    throw new MailscoutError('CONFIG_INVALID', 'Set DATABASE_URL to the empty database to move to.')
  const keys = installedKeys(config.dataDir)
  const path = join(config.dataDir, 'before-move.backup')
  const source = { ...options, config: { ...config, databaseUrl: null } }
  refuseMissingEmbedded(source)
  await atEmbedded(options, async (address) => {
    await save(source, address, keys, path)
    const backup = await read(options, path)
    await atDatabase(options, (target) => load(options, backup, target))
    noteMove(config.dataDir)
    options.write("Moved the database. Add this DATABASE_URL to Mailscout's settings, and start it.\n")
  })
  options.write(`Once that works, ${path} and ${join(config.dataDir, 'postgres')} can be deleted.\n`)
}

async function save(options: BackupOptions, address: DatabaseAddress, keys: Backup['keys'], path: string) {
  const made_at = isoTime(options.runtime.wallMs())
  await asAdministrator({ ...options, address, waitMs }, async (pool) => {
    await refuseEmptyDatabase(options, pool)
    await pool.begin(async (sql) => {
      const snapshot = withProgress(await openSnapshot(sql), 'Saving', options)
      await writeBackup(path, { made_at, keys, ...snapshot }, options.config.backups.passphrase)
    })
  })
}

type Work = (address: DatabaseAddress) => Promise<void>

const atDatabase = (options: BackupOptions, work: Work): Promise<void> =>
  options.config.databaseUrl === null ? atEmbedded(options, work) : work(options.config.databaseUrl)

/** Runs `work` on the installation's database, whether or not a coordinator is running. */
export async function atInstalledDatabase(options: BackupOptions, work: Work): Promise<void> {
  refuseMissingEmbedded(options)
  await atDatabase(options, work).catch(async (error: unknown) => {
    if (!isMailscoutError(error, 'CONFLICT')) throw error
    await work(await runningConnection({ ...options, ...options.config }))
  })
}

async function atEmbedded(options: BackupOptions, work: Work): Promise<void> {
  const embedded = await startEmbeddedPostgres({ ...options, ...options.config })
  await work(embedded.connection).finally(embedded.stop)
}

function installedKeys(dataDir: string): Backup['keys'] {
  const keys = keysIn(join(dataDir, 'keys'))
  if ('coordinator.pem' in keys) return keys
  throw new MailscoutError('NOT_FOUND', `${dataDir} has no keys: use the coordinator's DATA_DIR.`)
}

function keysIn(folder: string): Backup['keys'] {
  const names = (existsSync(folder) ? readdirSync(folder) : []).filter((name) =>
    statSync(join(folder, name), { throwIfNoEntry: false })?.isFile(),
  )
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]))
}

/** Never overwrites a key: existing keys are moved aside. */
function putKeys({ config, runtime, write }: BackupOptions, keys: Backup['keys']): void {
  const folder = join(config.dataDir, 'keys')
  const there = keysIn(folder)
  if (isDeepStrictEqual(there, keys)) return
  if (Object.keys(there).length > 0) {
    const aside = `${folder}.replaced-${runtime.wallMs()}`
    renameSync(folder, aside)
    write(`The existing keys were moved to ${aside}.\n`)
  }
  for (const [name, text] of Object.entries(keys)) writePrivateFile(join(folder, basename(name)), text)
  // Root restores for the service's user, who must be able to read them.
  if (process.getuid?.() !== 0) return
  const { uid, gid } = statSync(config.dataDir)
  for (const name of [...readdirSync(folder), '.']) lchownSync(join(folder, name), uid, gid)
}
