/** When `mailscout serve` makes its next backup, and which old ones it deletes. */
import { isoTime, minuteMs } from '../../../common/durations.ts'

/** `made_ms` is the time of the file, or 0 if it cannot be read. */
export type BackupFile = { name: string; bytes: number; made_ms: number; is_encrypted: boolean }
/** `problem`: why the latest attempt failed. `was_tried`: an attempt has ended since the start. */
export type DailyBackups = {
  folder: string
  newest: string | null
  problem: string | null
  /** The shell commands that remove that problem, if they are known. */
  commands?: readonly string[]
  was_tried: boolean
  is_on_data_disk?: boolean
}

export type OpenBackup = BackupFile & { chunks: AsyncIterable<Buffer>; close(): void }

/** What the API can ask of the process that makes the backups. */
export type BackupMaker = {
  readonly status: DailyBackups
  readonly isRunning: boolean
  readonly hasPassphrase: boolean
  backups(): Promise<BackupFile[]>
  open(name: string): Promise<OpenBackup | undefined>
  request(): void
}

/** The name of an extra backup also has the time of day. */
const namePattern = String.raw`mailscout-\d{4}-\d\d-\d\d(T\d{6}Z)?\.backup`
export const backupNamePattern = `^${namePattern}$`
const ours = new RegExp(backupNamePattern)
const unfinished = new RegExp(String.raw`^${namePattern}\.\d+\.unfinished$`)
/** The database may be on the same disk, so a backup must not fill it. */
const reserveBytes = 500_000_000

const extrasKept = 3
/** Changes come in bursts, as when many probes are installed, and one backup covers them all. */
const quietMs = minuteMs
const betweenExtrasMs = 10 * minuteMs

export const isBackupName = (name: string): boolean => ours.test(name)
export const isExtra = ({ name }: { name: string }): boolean => name.endsWith('Z.backup')

const byName = (a: BackupFile, b: BackupFile) => (a.name < b.name ? -1 : 1)

/** Oldest first. Other files in the folder are never touched. */
export const backupsAmong = (files: readonly BackupFile[]): BackupFile[] =>
  files.filter(({ name }) => isBackupName(name)).sort((a, b) => a.made_ms - b.made_ms || byName(a, b))

/** The file name of today's backup (by UTC), or null if it exists. */
export function dueBackup(files: readonly BackupFile[], nowMs: number): string | null {
  const today = `mailscout-${isoTime(nowMs).slice(0, 10)}.backup`
  return files.some(({ name }) => name === today) ? null : today
}

export const extraName = (nowMs: number): string =>
  `mailscout-${isoTime(nowMs).slice(0, 19).replaceAll(':', '')}Z.backup`

/** `changedMs`: the time of the last change that deserves a backup of its own. */
export function isExtraDue(files: readonly BackupFile[], changedMs: number | null, nowMs: number): boolean {
  if (changedMs === null || nowMs - changedMs < quietMs) return false
  // A wrong clock may have dated some far ahead. A network share's is often off by a little.
  const past = backupsAmong(files).filter(({ made_ms }) => made_ms < nowMs + betweenExtrasMs)
  return !past.some(
    (file) => file.made_ms >= changedMs || (isExtra(file) && nowMs - file.made_ms < betweenExtrasMs),
  )
}

export const bytesNeeded = (files: readonly BackupFile[]): number =>
  reserveBytes + 1.5 * (backupsAmong(files).at(-1)?.bytes ?? 0)

export const leftovers = (files: readonly BackupFile[]): string[] =>
  files.map(({ name }) => name).filter((name) => unfinished.test(name))

/**
 * The backups to delete once `made` is complete, which are only of its own kind. `made` is kept even if a
 * wrong clock dated others later.
 */
export function outdated(files: readonly BackupFile[], made: string, dailiesKept: number): string[] {
  const extra = isExtra({ name: made })
  const others = backupsAmong(files)
    .filter((file) => file.name !== made && isExtra(file) === extra)
    .sort(byName)
  const keep = extra ? extrasKept : dailiesKept
  return others.slice(0, Math.max(0, others.length + 1 - keep)).map(({ name }) => name)
}
