/**
 * A copy of the encrypted settings on disk. With it, a coordinator that starts while its database is down can
 * still alert the operator.
 */
import { readFileSync } from 'node:fs'
import { rename, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { setAside } from '../../common/data-files.ts'
import { fileCalls } from '../../common/host/file-calls.ts'
import type { SettingRow } from '../store/settings/settings.ts'

export const textOfRows = (rows: readonly SettingRow[]): string =>
  JSON.stringify(rows.map((row) => ({ ...row, box: Buffer.from(row.box).toString('base64') })))

/** After a power cut or with a full disk, the file has its old content or the new. Either will do. */
export const writeCache = (path: string, rows: readonly SettingRow[]): Promise<void> =>
  fileCalls.run(dirname(path), async () => {
    const draft = `${path}.new`
    await rm(draft, { force: true })
    await writeFile(draft, textOfRows(rows), { flag: 'wx', mode: 0o600, flush: true })
    await rename(draft, path)
  })

/** Empty if the file is missing or damaged. The database has the same rows. */
export function readCache(path: string): SettingRow[] {
  try {
    const rows: (Omit<SettingRow, 'box'> & { box: string })[] = JSON.parse(readFileSync(path, 'utf8'))
    return rows.map((row) => ({ ...row, box: Buffer.from(row.box, 'base64') }))
  } catch (error) {
    if (error instanceof SyntaxError) keepDamaged(path)
    return []
  }
}

function keepDamaged(path: string): void {
  try {
    setAside(path)
  } catch {
    // The folder is read-only, or another coordinator was faster.
  }
}
