/**
 * Which installation made which backup. An empty one that has replaced the real one, or a second one that
 * shares the folder, must not delete the other's backups. A file may be encrypted, so the folder has a list.
 */
import { isoTime } from '../../../common/durations.ts'
import { type BackupFile, type BackupState, dayOf, type FoundFile, kindOf } from './daily-backups.ts'

/** The names of each installation's backups, by the time at which it began. */
export type Owners = Record<string, string[]>
type Installation = Pick<BackupState, 'began_ms' | 'listed_since_ms'>

export const namesOfOthers = (owners: Owners, beganMs: number): string[] =>
  Object.entries(owners).flatMap(([began, names]) => (began === String(beganMs) ? [] : names))

export function withOwners(files: readonly FoundFile[], owners: Owners, own: Installation): BackupFile[] {
  const listed = owners[own.began_ms]
  const taken = namesOfOthers(owners, own.began_ms)
  function isOwn({ name, made_ms }: FoundFile): boolean {
    if (kindOf(name) === 'before_upgrade') return made_ms >= own.began_ms
    if (listed !== undefined) return listed.includes(name)
    // Version 0.8 kept no list, so the age decides. A copy has a new time, but keeps its name.
    const isSinceStart = made_ms >= own.began_ms && dayOf(name) >= isoTime(own.began_ms).slice(0, 10)
    return isSinceStart && made_ms < own.listed_since_ms && !taken.includes(name)
  }
  return files.map((file) => ({ ...file, is_own: isOwn(file) }))
}

/** The list for writing `name`. It forgets this installation's files that are gone. */
export const claiming = (owners: Owners, files: readonly BackupFile[], beganMs: number, name: string) => ({
  ...owners,
  [beganMs]: [...files.filter(({ is_own }) => is_own).map((file) => file.name), name],
})
