/** When the next backup is made, and which old ones are deleted. */
import { isoTime, minuteMs } from '../../../common/durations.ts'

/** `made_ms` is the time of the file, or 0 if it cannot be read. */
export type FoundFile = { name: string; bytes: number; made_ms: number; is_encrypted: boolean }
/** `is_own`: this installation made it (backup-owners.ts). */
export type BackupFile = FoundFile & { is_own: boolean }

/** What the coordinator that makes the backups has last found. */
export type DailyBackups = {
  /** Null unless several coordinators run. */
  host: string | null
  folder: string
  has_passphrase: boolean
  is_on_data_disk: boolean
  /** Oldest first. */
  files: BackupFile[]
  /** An attempt has ended since that coordinator took the task over. */
  was_tried: boolean
  is_writing: boolean
  /** Why the latest attempt failed. */
  problem: string | null
  /** The shell commands that remove that problem, if they are known. */
  commands: string[]
  requests: number
  requests_served: number
}

/** `maker_id` is null unless that coordinator runs. */
export type BackupState = DailyBackups & {
  began_ms: number
  listed_since_ms: number
  maker_id: string | null
}

export type OpenBackup = FoundFile & { chunks: AsyncIterable<Buffer>; close(): void }

/** What the API can ask of its own coordinator, which may not be the one that makes the backups. */
export type BackupMaker = {
  /** Brings the stored list up to date. */
  refresh(): Promise<void>
  open(name: string): Promise<OpenBackup | undefined>
  /** Looks for due work now. */
  wake(): void
}

const day = String.raw`\d{4}-\d\d-\d\d`
const rotatedName = String.raw`mailscout-${day}(T\d{6}Z)?\.backup`
export const rotatedPattern = `^${rotatedName}$`
export const beforeUpgradePattern = String.raw`^before-upgrade-\d{4}-[\w.-]+\.backup$`
const backupName = new RegExp(`${rotatedPattern}|${beforeUpgradePattern}`)
const unfinished = new RegExp(String.raw`^(${rotatedName})\.\d+\.unfinished$`)
/**
 * If another installation has taken a daily backup's name, it gets a number. That is written as a time that
 * no extra backup has, because API clients accept no other form.
 */
const numberMark = 'T24'

const extrasKept = 3
/** Changes come in bursts, as when many probes are installed, and one backup covers them all. */
const quietMs = minuteMs
const betweenExtrasMs = 10 * minuteMs

export const isBackupName = (name: string): boolean => backupName.test(name)

export function kindOf(name: string): 'daily' | 'extra' | 'before_upgrade' {
  if (name.startsWith('before-upgrade-')) return 'before_upgrade'
  return name.endsWith('Z.backup') && !name.includes(numberMark) ? 'extra' : 'daily'
}

export const dayOf = (name: string): string => new RegExp(day).exec(name)?.[0] ?? ''

const byName = (a: FoundFile, b: FoundFile) => (a.name < b.name ? -1 : 1)

/** Oldest first. Other files in the folder are never touched. */
export const backupsAmong = <File extends FoundFile>(files: readonly File[]): File[] =>
  files.filter(({ name }) => isBackupName(name)).sort((a, b) => a.made_ms - b.made_ms || byName(a, b))

/** The only ones that count, and that are ever deleted here. */
const rotated = (files: readonly BackupFile[]): BackupFile[] =>
  backupsAmong(files).filter(({ name, is_own }) => is_own && kindOf(name) !== 'before_upgrade')

export const newestBackup = (files: readonly BackupFile[]): BackupFile | undefined => rotated(files).at(-1)

export const isRequested = ({ requests, requests_served }: DailyBackups): boolean =>
  requests > requests_served

/** A request that has failed stays, so that the next attempt makes up for it. */
export const isRunning = (backups: DailyBackups): boolean =>
  backups.is_writing || (isRequested(backups) && backups.problem === null)

/** The file name of today's backup (by UTC), or null if it exists. `taken`: the names of others. */
export function dueBackup(
  files: readonly BackupFile[],
  nowMs: number,
  taken: readonly string[] = [],
): string | null {
  const today = isoTime(nowMs).slice(0, 10)
  if (rotated(files).some(({ name }) => kindOf(name) === 'daily' && dayOf(name) === today)) return null
  const used = new Set([...taken, ...files.map(({ name }) => name)])
  let name = `mailscout-${today}.backup`
  for (let number = 2; used.has(name); number++)
    name = `mailscout-${today}${numberMark}${String(number).padStart(4, '0')}Z.backup`
  return name
}

export const extraName = (nowMs: number): string =>
  `mailscout-${isoTime(nowMs).slice(0, 19).replaceAll(':', '')}Z.backup`

/** `changedMs`: the time of the last change that deserves a backup of its own. */
export function isExtraDue(files: readonly BackupFile[], changedMs: number | null, nowMs: number): boolean {
  if (changedMs === null || nowMs - changedMs < quietMs) return false
  // A wrong clock may have dated some far ahead. A network share's is often off by a little.
  const past = rotated(files).filter(({ made_ms }) => made_ms < nowMs + betweenExtrasMs)
  return !past.some(
    ({ name, made_ms }) =>
      made_ms >= changedMs || (kindOf(name) === 'extra' && nowMs - made_ms < betweenExtrasMs),
  )
}

/** What every backup leaves free, because the database may be on the same disk. */
export const reserveBytes = (diskBytes: number): number => Math.min(500_000_000, diskBytes / 10)

/** An estimate, which spares the hourly attempts at a backup that cannot fit. */
export const expectedBytes = (files: readonly BackupFile[]): number => newestBackup(files)?.bytes ?? 0

/** `taken`: the names of other installations, which may be writing now. */
export const leftovers = (files: readonly FoundFile[], taken: readonly string[] = []): string[] =>
  files
    .map(({ name }) => name)
    .filter((name) => {
      const meant = unfinished.exec(name)?.[1]
      return meant !== undefined && !taken.includes(meant)
    })

/**
 * The backups to delete once `made` is complete, which are only of its own kind. `made` is kept even if a
 * wrong clock dated others later.
 */
export function outdated(files: readonly BackupFile[], made: string, dailiesKept: number): string[] {
  const others = rotated(files)
    .filter(({ name }) => name !== made && kindOf(name) === kindOf(made))
    .sort(byName)
  const keep = kindOf(made) === 'extra' ? extrasKept : dailiesKept
  return others.slice(0, Math.max(0, others.length + 1 - keep)).map(({ name }) => name)
}
