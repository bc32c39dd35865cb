/**
 * The daily and extra backups. One coordinator makes them for as long as it runs, and stores what it finds,
 * so that every coordinator gives the same answers.
 */
import { rm, statfs, utimes } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import type { Environment } from '../../../common/config.ts'
import { hourMs, minuteMs, secondMs } from '../../../common/durations.ts'
import { errorMessage } from '../../../common/errors.ts'
import { fileCalls } from '../../../common/host/file-calls.ts'
import { FolderError } from '../../../common/host/folders.ts'
import { claiming, namesOfOthers, type Owners, withOwners } from '../../core/operations/backup-owners.ts'
import {
  type BackupFile,
  type BackupMaker,
  type BackupState,
  backupsAmong,
  dueBackup,
  expectedBytes,
  extraName,
  isExtraDue,
  isRequested,
  isRunning,
  leftovers,
  type OpenBackup,
  outdated,
} from '../../core/operations/daily-backups.ts'
import type { DatabaseContext } from '../../flow/context.ts'
import { repeat, reportFailure, type Stop } from '../../helpers/background.ts'
import type { BackupSettings } from '../../settings/backup.ts'
import {
  type BackupReport,
  readBackupState,
  saveBackupReport,
  takeOverBackups,
} from '../../store/operations/backups.ts'
import { readSetUpChangeMs } from '../../store/operations/set-up-changes.ts'
import { backUpInChild } from './child.ts'
import { listFiles, openBackup } from './folder.ts'
import { openBackupFolder, readOwners, saveOwners } from './place.ts'
import { requireRoom } from './room.ts'

type Context = Pick<DatabaseContext, 'database' | 'runtime' | 'logger' | 'coordinatorId'>
type Settings = { dataDir: string; backups: BackupSettings; environment: Environment }
type Contents = { files: BackupFile[]; owners: Owners }

/** A network share may have to wake its disks first. */
const folderMsMax = minuteMs
const listMsMax = 3 * secondMs
const followMs = 10 * secondMs

function reportOf(error: unknown): BackupReport {
  if (error instanceof FolderError) return { problem: error.reason, commands: [...error.commands] }
  return { problem: errorMessage(error).replace(/\.$/, ''), commands: [] }
}

export class DailyBackup implements BackupMaker {
  readonly #settings: Settings
  readonly #context: Context
  readonly #stopping = new AbortController()
  /** Until the first hourly attempt, the start has the machine to itself. */
  #isStarting = true
  /** Attempts run one after the other. */
  #last: Promise<unknown> = Promise.resolve()

  constructor(settings: Settings, context: Context) {
    this.#settings = settings
    this.#context = context
  }

  async start(): Promise<Stop> {
    const state = await this.#stateIfMaker()
    // Whoever has just changed the folder should not wait for the first backup to learn that it is unusable.
    if (state)
      this.#inBackground(
        this.#inTurn(() => this.#prepare(state).catch((error: unknown) => this.#fail(reportOf(error)))),
      )
    // A coordinator that takes over later must know that its folder has been there.
    else if (this.#settings.backups.keep > 0) this.#inBackground(this.#inTurn(() => this.#openFolder()))
    const stops = [
      repeat(this.#context, 'daily backup', hourMs, () => this.makeIfDue()),
      repeat(this.#context, 'extra backup', followMs, () => this.follow()),
    ]
    return async () => {
      this.#stopping.abort()
      await Promise.all([...stops.map((stop) => stop()), this.#last])
    }
  }

  makeIfDue(): Promise<void> {
    this.#isStarting = false
    return this.#inTurn(async () => {
      const state = await this.#stateIfMaker()
      if (state) await this.#attempt(state)
    })
  }

  /**
   * Takes over from a coordinator that has gone, and serves requests and changes. It decides by the stored
   * list, which does not keep the folder's disk awake. After a failure, it waits for the hourly attempt.
   */
  follow(): Promise<void> {
    return this.#inTurn(async () => {
      const state = await this.#stateIfMaker()
      if (state === undefined) return
      // A state that is still "writing" means that the database missed the end of the last attempt.
      const isDue =
        isRunning(state) ||
        (state.was_tried
          ? state.problem === null && (await this.#isExtraDue(state.files))
          : !this.#isStarting)
      if (isDue) await this.#attempt(state)
    })
  }

  wake(): void {
    this.#inBackground(this.follow())
  }

  /** If the folder fails or is slow, the list stays as it was. */
  async refresh(): Promise<void> {
    const state = await readBackupState(this.#context.database.system)
    if (state.maker_id !== this.#context.coordinatorId) return
    await new Promise<void>((resolve) => {
      const cancel = this.#context.runtime.setTimer(listMsMax, resolve)
      void Promise.allSettled([this.#list(state)])
        .then(cancel)
        .then(resolve)
    })
  }

  open(name: string): Promise<OpenBackup | undefined> {
    return openBackup((work) => this.#inFolder(work), name)
  }

  async #stateIfMaker(): Promise<BackupState | undefined> {
    const { database, coordinatorId: id } = this.#context
    const { folder, passphrase, keep } = this.#settings.backups
    if (keep === 0 || this.#stopping.signal.aborted) return undefined
    let state = await readBackupState(database.system)
    if (state.maker_id === null) {
      const has_passphrase = passphrase !== null
      await takeOverBackups(database.system, { id, host: hostname(), folder, has_passphrase })
      state = await readBackupState(database.system)
    }
    return state.maker_id === id ? state : undefined
  }

  async #isExtraDue(files: readonly BackupFile[]): Promise<boolean> {
    const { database, runtime } = this.#context
    return isExtraDue(files, await readSetUpChangeMs(database.system), runtime.wallMs())
  }

  async #attempt(state: BackupState): Promise<void> {
    const ended = { was_tried: true, is_writing: false }
    try {
      const contents = await this.#prepare(state)
      const taken = namesOfOthers(contents.owners, state.began_ms)
      await this.#remove(leftovers(contents.files, taken))
      const nowMs = this.#context.runtime.wallMs()
      const needsExtra = isRequested(state) || (await this.#isExtraDue(contents.files))
      const name = dueBackup(contents.files, nowMs, taken) ?? (needsExtra ? extraName(nowMs) : null)
      if (name !== null) await this.#make(name, state, contents, nowMs)
    } catch (error) {
      await this.#fail({ ...ended, ...reportOf(error) })
      throw error
    }
    await this.#save({ ...ended, problem: null, commands: [], requests_served: state.requests })
  }

  #openFolder() {
    return this.#inFolder(() => openBackupFolder(this.#settings))
  }

  async #prepare(state: BackupState): Promise<Contents> {
    const place = await this.#openFolder().catch(async (error: unknown) => {
      // Backups that have vanished must not stay in the list.
      await this.#list(state).catch(() => {})
      throw error
    })
    await this.#save(place)
    return await this.#list(state)
  }

  async #make(name: string, state: BackupState, { files, owners }: Contents, startMs: number): Promise<void> {
    const { backups, environment } = this.#settings
    await this.#inFolder((folder) => requireRoom(folder, expectedBytes(files)))
    await this.#inFolder((folder) => saveOwners(folder, claiming(owners, files, state.began_ms, name)))
    await this.#save({ is_writing: true })
    const options = { ...this.#context, environment, signal: this.#stopping.signal }
    const path = join(backups.folder, name)
    await backUpInChild(options, path, () => this.#checkDuringBackup()).catch(async (error: unknown) => {
      // A process that was killed, as for want of memory, could not remove its file.
      await this.#inFolder(listFiles)
        .then((found) => this.#remove(leftovers(found).filter((draft) => draft.startsWith(name))))
        .catch(() => {})
      throw error
    })
    // The file has no change that was made while it was written. Some shares refuse to set the time.
    const start = new Date(startMs)
    await this.#inFolder(() => utimes(path, start, start).catch(() => {}))
    await this.#remove(outdated((await this.#list(state)).files, name, backups.keep))
    await this.#list(state)
  }

  async #checkDuringBackup(): Promise<void> {
    await this.#inFolder((folder) => statfs(folder))
    const { database, coordinatorId } = this.#context
    // Without the database, the backup fails by itself.
    const state = await readBackupState(database.system).catch(() => undefined)
    if ((state?.maker_id ?? coordinatorId) !== coordinatorId)
      throw new Error('another coordinator has taken the backups over')
  }

  async #list(state: BackupState): Promise<Contents> {
    const contents = await this.#inFolder(async (folder) => {
      const found = await listFiles(folder)
      const owners = await readOwners(folder)
      return { owners, files: withOwners(found, owners, state) }
    })
    await this.#save({ files: backupsAmong(contents.files).filter(({ made_ms }) => made_ms > 0) })
    return contents
  }

  async #remove(names: readonly string[]): Promise<void> {
    for (const name of names) await this.#inFolder((folder) => rm(join(folder, name), { force: true }))
  }

  /** Stopping is no failure. */
  async #fail(report: BackupReport): Promise<void> {
    if (!this.#stopping.signal.aborted) await this.#save(report)
  }

  #save(report: BackupReport): Promise<void> {
    return saveBackupReport(this.#context.database.system, this.#context.coordinatorId, report)
  }

  #inTurn(work: () => Promise<unknown>): Promise<void> {
    const turn = this.#last.then(work)
    this.#last = turn.catch(() => {})
    return turn.then(() => {})
  }

  #inBackground(work: Promise<void>): void {
    work.catch((error: unknown) => {
      if (!this.#stopping.signal.aborted) reportFailure(this.#context.logger, 'daily backup', error)
    })
  }

  #inFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
    const { folder } = this.#settings.backups
    return fileCalls.run(folder, () => work(folder), { msMax: folderMsMax, signal: this.#stopping.signal })
  }
}
