/** Gives the stopped service the data of a trial. The trial's own folder only gains a note. */
import {
  existsSync,
  globSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { syncFolder, writeDurably } from '../../common/data-files.ts'
import { MailscoutError } from '../../common/errors.ts'
import { handOverNote } from '../../common/host/handed-over.ts'
import { sleep } from '../../common/runtime.ts'
import type { CoordinatorOptions } from '../../coordinator/app.ts'
import { atInstalledDatabase, upgradeDatabase } from '../../coordinator/commands/backup.ts'
import { asAdministrator } from '../../coordinator/store/db/database.ts'
import { chooseBinaries } from '../../coordinator/store/embedded/binaries.ts'
import { lockPlace } from '../../coordinator/store/embedded/embedded.ts'
import { wasMoved } from '../../coordinator/store/embedded/moved.ts'
import { runningOwner } from '../../coordinator/store/embedded/ownership.ts'
import { chosenFolder, mayHaveData } from '../../coordinator/store/embedded/place.ts'
import { isAlive } from '../../coordinator/store/embedded/processes.ts'
import { isSetUp } from '../../coordinator/store/operations/set-up-changes.ts'
import { run } from '../probe/system.ts'
import { isInstallation } from './find-trials.ts'

/** Longer than a coordinator takes to end by itself. */
const stopMsMax = 25_000

const hasEmbedded = (dataDir: string) => mayHaveData(dataDir) && !wasMoved(dataDir)

/** Returns what the user must know about a trial that stays where it is. */
export async function takeOver(options: CoordinatorOptions, trial: string | undefined): Promise<string[]> {
  const { dataDir, databaseUrl } = options.config
  // Root's trial has used the service's own folder.
  if (databaseUrl === null && hasEmbedded(dataDir)) {
    await stopTrial(options, dataDir)
    await fitDatabase(options, dataDir)
  }
  if (trial === undefined) return []
  const staying = (why: string) => [
    `The trial in ${trial} was not taken over, because ${why}. If you run both, both alert. To replace ` +
      `the service's data, see "Restore a backup" in the manual.`,
  ]
  if (databaseUrl !== null || !hasEmbedded(trial)) return staying('it or the service has a DATABASE_URL')
  if (await isServiceSetUp(options)) return staying('the service has been set up already')
  const warn = () => console.error('The trial is stopped, so nothing is monitored. Repeat this command.')
  process.once('exit', warn)
  await stopTrial(options, trial)
  options.write(`Copying the trial from ${trial} …\n`)
  await moveData(options, trial)
  process.off('exit', warn)
  return []
}

async function moveData(options: CoordinatorOptions, trial: string): Promise<void> {
  const { dataDir } = options.config
  // The service makes it only at its first start. The trial's PostgreSQL must be able to enter it.
  if (!existsSync(dataDir)) run('install', '--directory', '--mode=755', dataDir)
  const { place, release } = await lockPlace({ ...options, dataDir: trial })
  for (const left of globSync(join(dataDir, 'incoming-*'))) rmSync(left, { recursive: true })
  const copy = mkdtempSync(join(dataDir, 'incoming-'))
  try {
    run('cp', '--archive', `${trial}/.`, copy)
    rmSync(handOverNote(copy), { force: true })
    // A link or a pointer may lead to another disk, which the service must not share with the trial.
    for (const [name, source] of Object.entries({ postgres: place.folder, 'postgres/data': place.data })) {
      const target = join(copy, name)
      if (!lstatSync(target).isSymbolicLink() && (name !== 'postgres' || source === place.home)) continue
      rmSync(target, { recursive: true })
      run('cp', '--archive', realpathSync(source), target)
    }
    await fitDatabase({ ...options, write: () => {} }, copy)
    for (const former of globSync(join(copy, 'postgres/data.[0-9]*'))) rmSync(former, { recursive: true })
    const { uid, gid } = statSync(dataDir)
    run('chown', '-RhP', `${uid}:${gid}`, copy)
    run('sync', '--file-system', copy)
    // First, so that at no time both can start.
    writeDurably(handOverNote(trial), `The service uses a copy in ${dataDir}.\n`, statSync(trial))
    replaceContents(dataDir, copy)
  } finally {
    rmSync(copy, { recursive: true, force: true })
    await release()
  }
}

async function stopTrial({ runtime, write }: CoordinatorOptions, dataDir: string): Promise<void> {
  const pid = await runningOwner(await chosenFolder(dataDir))
  if (pid === null) return
  write(`Stopping the trial (process ${pid}) …\n`)
  process.kill(pid, 'SIGTERM')
  const deadlineMs = runtime.monotonicMs() + stopMsMax
  while (await isAlive(pid)) {
    if (runtime.monotonicMs() > deadlineMs)
      throw new MailscoutError('CONFLICT', `The trial does not stop. End process ${pid}, and try again.`)
    await sleep(runtime, 100)
  }
}

/** A checkout brings its own PostgreSQL, while the Debian package uses the system's, which may be older. */
async function fitDatabase(options: CoordinatorOptions, dataDir: string): Promise<void> {
  const { place, available, major, release } = await lockPlace({ ...options, dataDir })
  await release()
  if (major === undefined || available.has(major)) return
  // PostgreSQL records there how it was last started.
  const [program = ''] = readFileSync(join(place.data, 'postmaster.opts'), 'utf8').split(' "')
  const config = { ...options.config, dataDir, programPath: dirname(program) }
  await upgradeDatabase({ ...options, config }, (await chooseBinaries(available)).major)
}

async function isServiceSetUp(options: CoordinatorOptions): Promise<boolean> {
  if (!isInstallation(options.config.dataDir)) return false
  let found = true
  await atInstalledDatabase(options, async (address) => {
    found = await asAdministrator({ ...options, address }, isSetUp)
  })
  return found
}

/** The folder itself may be a mount point. What was in it is kept, as its keys cannot be made again. */
function replaceContents(dataDir: string, copy: string): void {
  const before = readdirSync(dataDir).filter((name) => join(dataDir, name) !== copy && name !== 'lost+found')
  const former = mkdtempSync(join(dataDir, 'former-'))
  for (const name of before) renameSync(join(dataDir, name), join(former, name))
  for (const name of readdirSync(copy)) renameSync(join(copy, name), join(dataDir, name))
  syncFolder(dataDir)
}
