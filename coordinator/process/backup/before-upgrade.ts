/**
 * The backup that precedes an upgrade's migrations. It is made under their lock, so one coordinator makes it
 * and none migrates meanwhile. A failure is only recorded, because alerting waits for the migrations.
 */
import { lchown, readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { formatDuration, minuteMs, secondMs } from '../../../common/durations.ts'
import { errorMessage } from '../../../common/errors.ts'
import { fileCalls } from '../../../common/host/file-calls.ts'
import { FolderError } from '../../../common/host/folders.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { CoordinatorConfig } from '../../config.ts'
import {
  isUnfinished,
  isUpgradeDraft,
  needsBackup,
  outdatedUpgradeBackups,
  type Upgrade,
  upgradeBackupName,
} from '../../core/operations/upgrade-backups.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { SqlPool } from '../../store/db/connection.ts'
import type { Migration } from '../../store/db/migrate.ts'
import { lockUpgrade, saveUpgrade } from '../../store/operations/upgrades.ts'
import { backUpInChild } from './child.ts'
import { openBackupFolder } from './place.ts'

type Options = {
  config: Pick<CoordinatorConfig, 'dataDir' | 'backups' | 'workers'>
  runtime: Runtime
  logger: Logger
}

const backupMsMax = 5 * minuteMs
/** A network share may have to wake its disks first. */
const folderMsMax = 30 * secondMs
const killMsMax = 15 * secondMs

export const backUpBeforeUpgrade = (options: Options, pool: SqlPool, known: Migration[]): Promise<void> =>
  pool.begin(async (sql) => {
    const facts = await lockUpgrade(sql, known)
    if (facts === null) return
    const { applied, latest } = facts
    const at_ms = await databaseNowMs(sql)
    if (options.config.backups.keep > 0 && needsBackup(facts)) {
      const outcome = await attempt(options, applied, latest?.files ?? [])
      await saveUpgrade(sql, { from: applied, to: known.length, at_ms, ...outcome })
    } else if (isUnfinished(latest, applied)) {
      // Another release may continue it. A fault counts from the attempt that gets through.
      await saveUpgrade(sql, { ...latest, to: known.length, ...(latest.problem !== null && { at_ms }) })
    }
  })

/** Never throws. */
async function attempt(
  options: Options,
  applied: number,
  earlier: string[],
): Promise<Pick<Upgrade, 'problem' | 'files'>> {
  const { config, runtime, logger } = options
  const { folder } = config.backups
  try {
    const names = await inFolder(options, () => prepareFolder(config))
    const name = upgradeBackupName(applied, runtime.wallMs(), names)
    logger.info({ file: join(folder, name) }, 'backing up the database before its migrations')
    await remove(options, names.filter(isUpgradeDraft))
    await write(options, join(folder, name))
    // Those in another coordinator's folder stay on the list.
    const outdated = outdatedUpgradeBackups([...earlier.filter((one) => names.includes(one)), name])
    await remove(options, outdated)
    return { problem: null, files: [...earlier.filter((one) => !outdated.includes(one)), name] }
  } catch (error) {
    const problem = error instanceof FolderError ? error.reason : errorMessage(error).replace(/\.$/, '')
    logger.error(`migrating the database without a backup, which has failed: ${problem}`)
    await remove(
      options,
      (await inFolder(options, () => readdir(folder)).catch(() => [])).filter(isUpgradeDraft),
    )
    return { problem, files: earlier }
  }
}

async function prepareFolder(config: Options['config']): Promise<string[]> {
  const { folder } = config.backups
  const isNew = (await stat(folder).catch(() => null)) === null
  await openBackupFolder(config)
  if (isNew) await handOver(config, folder)
  return await readdir(folder)
}

async function write(options: Options, path: string): Promise<void> {
  const { config, runtime } = options
  const deadlineMs = runtime.monotonicMs() + backupMsMax
  const tooSlow = new Error(`it took more than ${formatDuration(backupMsMax)}`)
  // The check runs every minute, and kills the child. The signal stops waiting for one that does not die.
  const check = async () => {
    if (runtime.monotonicMs() > deadlineMs - secondMs) throw tooSlow
  }
  const stopping = new AbortController()
  const stop = () => stopping.abort()
  const cancel = runtime.setTimer(backupMsMax + killMsMax, stop)
  process.once('exit', stop)
  try {
    const { environment } = config.workers
    await backUpInChild({ ...options, environment, signal: stopping.signal }, path, check)
  } catch (error) {
    throw stopping.signal.aborted ? tooSlow : error
  } finally {
    cancel()
    process.off('exit', stop)
  }
  await inFolder(options, () => handOver(config, path)).catch(() => {})
}

/** A command such as `sudo mailscout sign-in` migrates too, and the service's user must not be locked out. */
async function handOver({ dataDir }: Options['config'], path: string): Promise<void> {
  if (process.getuid?.() !== 0) return
  const { uid, gid } = await stat(dataDir)
  // A network share may refuse.
  await lchown(path, uid, gid).catch(() => {})
}

/** Never throws: a file that stays only takes up space. */
async function remove(options: Options, names: readonly string[]): Promise<void> {
  for (const path of names.map((name) => join(options.config.backups.folder, name)))
    await inFolder(options, () => rm(path, { force: true })).catch((error: unknown) =>
      options.logger.warn(`${path} was not deleted: ${errorMessage(error)}`),
    )
}

const inFolder = <T>({ config }: Options, work: () => Promise<T>): Promise<T> =>
  fileCalls.run(config.backups.folder, work, { msMax: folderMsMax })
