/** A copy of a stopped probe's data, because the old version may not read what the new one has migrated. */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { run } from './system.ts'

const files = ['identity.json', 'probe.sqlite', 'probe.sqlite-wal', 'probe.sqlite-shm']

/** The folder `saved` exists only once it is complete. */
export function saveData(dataDir: string, saved: string): void {
  const draft = `${saved}.new`
  for (const folder of [saved, draft]) forgetSaved(folder)
  try {
    mkdirSync(draft, { mode: 0o700 })
    copyFiles(dataDir, draft, files)
    renameSync(draft, saved)
  } finally {
    forgetSaved(draft)
  }
}

/** Can be repeated if it was interrupted. */
export function restoreData(dataDir: string, saved: string): void {
  if (!existsSync(saved)) return
  for (const file of files) rmSync(join(dataDir, file), { force: true })
  copyFiles(saved, dataDir, files)
  renameSync(saved, `${saved}.used`)
  forgetSaved(`${saved}.used`)
}

export const forgetSaved = (saved: string): void => rmSync(saved, { recursive: true, force: true })

/** Skips missing files. `cp` keeps the owner, and follows no link that the probe's user may have made. */
export function copyFiles(from: string, to: string, names: readonly string[]): void {
  const present = names.filter((name) => existsSync(join(from, name)))
  if (present.length === 0) return
  run('cp', '-RPp', '--remove-destination', ...present.map((name) => join(from, name)), to)
  run('sync', '--file-system', to)
}
