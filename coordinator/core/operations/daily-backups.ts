/** When `mailscout serve` makes its next backup, and which old ones it deletes. */
import { isoTime } from '../../../common/durations.ts'

export type BackupFile = { name: string; bytes: number }
/** `problem`: why the latest attempt failed. `was_tried`: an attempt has ended since the start. */
export type DailyBackups = {
  folder: string
  newest: string | null
  problem: string | null
  /** The shell commands that remove that problem, if they are known. */
  commands?: readonly string[]
  was_tried: boolean
}

const ours = /^mailscout-\d{4}-\d\d-\d\d\.backup$/
const unfinished = /^mailscout-\d{4}-\d\d-\d\d\.backup\.\d+\.unfinished$/
/** The database may be on the same disk, so a backup must not fill it. */
const reserveBytes = 500_000_000

/** Oldest first. Other files in the folder are never touched. */
export const backupsAmong = (files: readonly BackupFile[]): BackupFile[] =>
  files.filter(({ name }) => ours.test(name)).sort((a, b) => (a.name < b.name ? -1 : 1))

/** The file name of today's backup (by UTC), or null if it exists. */
export function dueBackup(files: readonly BackupFile[], nowMs: number): string | null {
  const today = `mailscout-${isoTime(nowMs).slice(0, 10)}.backup`
  return files.some(({ name }) => name === today) ? null : today
}

export const bytesNeeded = (files: readonly BackupFile[]): number =>
  reserveBytes + 1.5 * (backupsAmong(files).at(-1)?.bytes ?? 0)

export const leftovers = (files: readonly BackupFile[]): string[] =>
  files.map(({ name }) => name).filter((name) => unfinished.test(name))

/** The backups to delete once `made` is complete. `made` is kept even if a wrong clock dated others later. */
export function outdated(files: readonly BackupFile[], made: string, keep: number): string[] {
  const others = backupsAmong(files).filter(({ name }) => name !== made)
  return others.slice(0, Math.max(0, others.length + 1 - keep)).map(({ name }) => name)
}
