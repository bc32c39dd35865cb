/** When a backup precedes the migrations, and which of those backups are deleted. */
import { isoTime, secondMs } from '../../../common/durations.ts'

/** The latest upgrade. `from` and `to` count migrations. */
export type Upgrade = {
  from: number
  to: number
  at_ms: number
  /** Why it has no backup. */
  problem: string | null
  /** The backups that this database has made before any upgrade, oldest first. No others are deleted. */
  files: string[]
}

export type UpgradeFacts = {
  applied: number
  known: number
  latest: Upgrade | null
  /** When a user or a probe last did something. Null if no coordinator has ever run on the database. */
  used_ms: number | null
}

const upgradesKept = 3

export const isUnfinished = (latest: Upgrade | null, applied: number): latest is Upgrade =>
  latest !== null && applied < latest.to

export function needsBackup({ applied, known, latest, used_ms }: UpgradeFacts): boolean {
  if (applied >= known || used_ms === null) return false
  if (!isUnfinished(latest, applied)) return true
  // No release has the schema of a half-finished upgrade.
  if (applied > latest.from) return false
  // The previous release may have run again since the attempt.
  return latest.problem !== null || used_ms > latest.at_ms
}

export function upgradeBackupName(applied: number, nowMs: number, taken: readonly string[]): string {
  const stamp = isoTime(nowMs).slice(0, 19).replaceAll(':', '')
  const name = `before-upgrade-${String(applied).padStart(4, '0')}-${stamp}Z.backup`
  return taken.includes(name) ? upgradeBackupName(applied, nowMs + secondMs, taken) : name
}

/** Each of the latest upgrades keeps the backups of its first attempt and of its last. */
export function outdatedUpgradeBackups(files: readonly string[]): string[] {
  const upgrades = [...Map.groupBy(files, (name) => name.split('-')[2]).values()]
  return [
    ...upgrades.slice(0, -upgradesKept).flat(),
    ...upgrades.slice(-upgradesKept).flatMap((attempts) => attempts.slice(1, -1)),
  ]
}

export const isUpgradeDraft = (name: string): boolean => /^before-upgrade-\d{4}-.+\.unfinished$/.test(name)
