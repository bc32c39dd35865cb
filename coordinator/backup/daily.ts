/**
 * The daily backups of `mailscout serve`. Each runs `mailscout backup` in a separate process, so that its CPU
 * and memory use do not affect alerting.
 */
import { execFile } from 'node:child_process'
import { readdirSync, rmSync, statfsSync, statSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { hourMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import { markExpendable } from '../../common/host/expendable.ts'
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
    try {
      requireWritable(this.status.folder, 'backups')
      this.#list()
    } catch (error) {
      this.#noteProblem(error)
    }
    const stop = repeat(this.#options, 'daily backup', hourMs, () => this.makeIfDue())
    return () => {
      this.#stopping.abort()
      return stop()
    }
  }

  async makeIfDue(): Promise<void> {
    try {
      requireWritable(this.status.folder, 'backups')
      this.#remove(leftovers(this.#list()))
      const name = dueBackup(this.#list(), this.#options.runtime.wallMs())
      if (name !== null) await this.#make(name)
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

  async #make(name: string): Promise<void> {
    const { folder } = this.status
    const { bavail, bsize } = statfsSync(folder)
    const freeMb = Math.floor((bavail * bsize) / 1e6)
    const neededMb = Math.ceil(bytesNeeded(this.#list()) / 1e6)
    if (freeMb < neededMb) throw new Error(`the disk has ${freeMb} MB free, and ${neededMb} MB are needed`)
    const running = promisify(execFile)(process.execPath, [program, 'backup', join(folder, name)], {
      env: this.#options.environment,
      signal: this.#stopping.signal,
      timeout: backupMsMax,
    })
    if (running.child.pid !== undefined) lowerPriority(running.child.pid)
    await running.catch((error: { stderr?: string; signal?: string }) => {
      throw new Error(error.stderr?.trim().slice(0, 300) || `it was ended by ${error.signal}`)
    })
    this.#remove(outdated(this.#list(), name, this.#keep))
  }

  #list(): BackupFile[] {
    const { folder } = this.status
    const files = readdirSync(folder).map((name) => ({
      name,
      bytes: statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0,
    }))
    this.status.newest = backupsAmong(files).at(-1)?.name ?? null
    return files
  }

  #remove(names: readonly string[]): void {
    for (const name of names) rmSync(join(this.status.folder, name), { force: true })
  }
}
