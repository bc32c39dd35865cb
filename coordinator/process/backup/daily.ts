/**
 * The daily and extra backups of `mailscout serve`. Each runs `mailscout backup` in a separate process, so
 * that its CPU and memory use do not affect alerting.
 */
import { execFile } from 'node:child_process'
import { rm, stat, statfs, utimes } from 'node:fs/promises'
import { constants, getPriority, setPriority } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { hourMs, minuteMs, secondMs } from '../../../common/durations.ts'
import { errorMessage } from '../../../common/errors.ts'
import { markExpendable } from '../../../common/host/expendable.ts'
import { fileCalls } from '../../../common/host/file-calls.ts'
import { FolderError, requireWritable } from '../../../common/host/folders.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import {
  type BackupFile,
  backupsAmong,
  bytesNeeded,
  type DailyBackups,
  dueBackup,
  extraName,
  isExtraDue,
  leftovers,
  type OpenBackup,
  outdated,
} from '../../core/operations/daily-backups.ts'
import { repeat, reportFailure, type Stop } from '../../helpers/background.ts'
import type { BackupSettings } from '../../settings/backup.ts'
import { listFiles, openBackup } from './folder.ts'

type Options = { runtime: Runtime; logger: Logger; environment: NodeJS.ProcessEnv; dataDir?: string }

const program = join(import.meta.dirname, '../../main.ts')
const backupMsMax = 6 * hourMs
/** A network share may have to wake its disks first. */
const folderMsMax = minuteMs
const listMsMax = 3 * secondMs
const changeCheckMs = 15 * secondMs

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
  readonly hasPassphrase: boolean
  readonly #keep: number
  readonly #options: Options
  readonly #stopping = new AbortController()
  /** As last seen, so that looking for due work does not keep the folder's disk awake. */
  #files: BackupFile[] = []
  #changedMs: number | null = null
  /** It stays set after a failure, so that the next attempt makes up for it. */
  #isRequested = false
  #isWriting = false
  /** Attempts run one after the other. */
  #last: Promise<unknown> = Promise.resolve()

  constructor({ folder, keep, passphrase }: BackupSettings, options: Options) {
    this.status = { folder, newest: null, problem: null, was_tried: false }
    this.hasPassphrase = Boolean(passphrase)
    this.#keep = keep
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#isWriting || (this.#isRequested && this.status.problem === null)
  }

  /** `readChangeMs`: when the last change was made that deserves an extra backup. */
  start(readChangeMs: () => Promise<number | null>): Stop {
    // Whoever has just changed the folder should not wait for the first backup to learn that it is unusable.
    this.#prepare().catch((error: unknown) => this.#noteProblem(error))
    const stops = [
      repeat(this.#options, 'daily backup', hourMs, () => this.makeIfDue()),
      repeat(this.#options, 'extra backup', changeCheckMs, async () => this.follow(await readChangeMs())),
    ]
    return async () => {
      this.#stopping.abort()
      await Promise.all([...stops.map((stop) => stop()), this.#last])
    }
  }

  /** Before the first attempt and after a failure, it leaves the work to the hourly one. */
  async follow(changedMs: number | null): Promise<void> {
    this.#changedMs = changedMs
    if (!this.status.was_tried || this.status.problem !== null) return
    if (isExtraDue(this.#files, changedMs, this.#options.runtime.wallMs())) await this.makeIfDue()
  }

  /** Starts an extra backup. All requests that come during a backup share the next one. */
  request(): void {
    if (this.#isRequested && this.status.problem === null) return
    this.#isRequested = true
    this.status.problem = null
    this.makeIfDue().catch((error: unknown) => {
      if (!this.#stopping.signal.aborted) reportFailure(this.#options.logger, 'extra backup', error)
    })
  }

  makeIfDue(): Promise<void> {
    const attempt = this.#last.then(() => this.#attempt())
    this.#last = attempt.catch(() => {})
    return attempt
  }

  /** Oldest first. If the folder fails or is slow, they are those that were last seen in it. */
  async backups(): Promise<BackupFile[]> {
    await new Promise<void>((resolve) => {
      const cancel = this.#options.runtime.setTimer(listMsMax, resolve)
      void Promise.allSettled([this.#list()]).then(cancel).then(resolve)
    })
    return backupsAmong(this.#files).filter(({ made_ms }) => made_ms > 0)
  }

  open(name: string): Promise<OpenBackup | undefined> {
    return openBackup((work) => this.#inFolder(work), name)
  }

  async #attempt(): Promise<void> {
    let wasRequested = false
    try {
      const files = await this.#prepare()
      await this.#remove(leftovers(files))
      const nowMs = this.#options.runtime.wallMs()
      wasRequested = this.#isRequested
      const needsExtra = wasRequested || isExtraDue(files, this.#changedMs, nowMs)
      const name = dueBackup(files, nowMs) ?? (needsExtra ? extraName(nowMs) : null)
      this.#isRequested = false
      this.#isWriting = name !== null
      if (name !== null) await this.#make(name, files, nowMs)
      this.status.problem = null
    } catch (error) {
      this.#isRequested ||= wasRequested
      this.#noteProblem(error)
      throw error
    } finally {
      this.#isWriting = false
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
    const { dataDir } = this.#options
    if (dataDir !== undefined)
      this.status.is_on_data_disk = await this.#inFolder(
        async (folder) => (await stat(folder)).dev === (await stat(dataDir)).dev,
      )
    return await this.#list()
  }

  async #make(name: string, files: readonly BackupFile[], startMs: number): Promise<void> {
    const { bavail, bsize } = await this.#inFolder((folder) => statfs(folder))
    const freeMb = Math.floor((bavail * bsize) / 1e6)
    const neededMb = Math.ceil(bytesNeeded(files) / 1e6)
    if (freeMb < neededMb) throw new Error(`the disk has ${freeMb} MB free, and ${neededMb} MB are needed`)
    await this.#write(join(this.status.folder, name))
    // The file has no change that was made while it was written. Some shares refuse to set the time.
    const start = new Date(startMs)
    await this.#inFolder((folder) => utimes(join(folder, name), start, start).catch(() => {}))
    await this.#remove(outdated(await this.#list(), name, this.#keep))
    await this.#list()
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
    this.#files = files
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
