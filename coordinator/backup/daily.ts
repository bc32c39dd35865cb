/**
 * The daily backups of `mailscout serve`. Each runs `mailscout backup` in a separate process, so that its CPU
 * and memory use do not affect alerting.
 */
import { execFile } from 'node:child_process'
import { readdir, rm, stat, statfs } from 'node:fs/promises'
import { constants, getPriority, setPriority } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { hourMs, minuteMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import { markExpendable } from '../../common/host/expendable.ts'
import { fileCalls } from '../../common/host/file-calls.ts'
import { FolderError, requireWritable } from '../../common/host/folders.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import { repeat, type Stop } from '../background.ts'
import {
  type BackupFile,
  backupsAmong,
  bytesNeeded,
  type DailyBackups,
  dueBackup,
  leftovers,
  outdated,
} from '../core/operations/daily-backups.ts'
import type { BackupSettings } from '../settings/backup.ts'

type Options = { runtime: Runtime; logger: Logger; environment: NodeJS.ProcessEnv }

const program = join(import.meta.dirname, '../main.ts')
const backupMsMax = 6 * hourMs
/** A network share may have to wake its disks first. */
const folderMsMax = minuteMs

function lowerPriority(pid: number): void {
  markExpendable(pid)
  try {
    setPriority(pid, Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL))
  } catch {
    // A backup at normal priority is better than none.
  }
}

export class DailyBackup {
  readonly status: DailyBackups
  readonly #keep: number
  readonly #options: Options
  readonly #stopping = new AbortController()

  constructor({ folder, keep }: BackupSettings, options: Options) {
    this.status = { folder, newest: null, problem: null, was_tried: false }
    this.#keep = keep
    this.#options = options
  }

  start(): Stop {
    // Whoever has just changed the folder should not wait for the first backup to learn that it is unusable.
    this.#prepare().catch((error: unknown) => this.#noteProblem(error))
    const stop = repeat(this.#options, 'daily backup', hourMs, () => this.makeIfDue())
    return () => {
      this.#stopping.abort()
      return stop()
    }
  }

  async makeIfDue(): Promise<void> {
    try {
      const files = await this.#prepare()
      await this.#remove(leftovers(files))
      const name = dueBackup(files, this.#options.runtime.wallMs())
      if (name !== null) await this.#make(name, files)
      this.status.problem = null
    } catch (error) {
      this.#noteProblem(error)
      throw error
    } finally {
      this.status.was_tried = true
    }
  }

  #noteProblem(error: unknown): void {
    const isFolder = error instanceof FolderError
    this.status.problem = isFolder ? error.reason : errorMessage(error).replace(/\.$/, '')
    this.status.commands = isFolder ? error.commands : []
  }

  async #prepare(): Promise<BackupFile[]> {
    await this.#inFolder((folder) => requireWritable(folder, 'backups'))
    return await this.#list()
  }

  async #make(name: string, files: readonly BackupFile[]): Promise<void> {
    const { bavail, bsize } = await this.#inFolder((folder) => statfs(folder))
    const freeMb = Math.floor((bavail * bsize) / 1e6)
    const neededMb = Math.ceil(bytesNeeded(files) / 1e6)
    if (freeMb < neededMb) throw new Error(`the disk has ${freeMb} MB free, and ${neededMb} MB are needed`)
    await this.#write(join(this.status.folder, name))
    await this.#remove(outdated(await this.#list(), name, this.#keep))
  }

  /** The folder is checked meanwhile, because a backup that hangs in it would go unnoticed for hours. */
  async #write(path: string): Promise<void> {
    const running = promisify(execFile)(process.execPath, [program, 'backup', path], {
      env: this.#options.environment,
      signal: this.#stopping.signal,
      timeout: backupMsMax,
    })
    if (running.child.pid !== undefined) lowerPriority(running.child.pid)
    let folderError: unknown
    const stopChecking = repeat(this.#options, 'checking the backup folder', minuteMs, () =>
      this.#inFolder((folder) => statfs(folder)).catch((error: unknown) => {
        folderError = error
        running.child.kill('SIGKILL')
      }),
    )
    await running
      .catch((error: { stderr?: string; signal?: string }) => {
        throw (
          folderError ?? new Error(error.stderr?.trim().slice(0, 300) || `it was ended by ${error.signal}`)
        )
      })
      .finally(stopChecking)
  }

  async #list(): Promise<BackupFile[]> {
    const files = await this.#inFolder(listFiles)
    this.status.newest = backupsAmong(files).at(-1)?.name ?? null
    return files
  }

  async #remove(names: readonly string[]): Promise<void> {
    for (const name of names) await this.#inFolder((folder) => rm(join(folder, name), { force: true }))
  }

  #inFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
    const { folder } = this.status
    return fileCalls.run(folder, () => work(folder), { msMax: folderMsMax, signal: this.#stopping.signal })
  }
}

/** Only backups are measured, because the folder may be shared with any number of other files. */
async function listFiles(folder: string): Promise<BackupFile[]> {
  const files = (await readdir(folder)).map((name) => ({ name, bytes: 0 }))
  for (const file of backupsAmong(files))
    file.bytes = (await stat(join(folder, file.name)).catch(() => undefined))?.size ?? 0
  return files
}
