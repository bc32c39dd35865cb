/** What a power cut or an interrupted copy does to a file. */
import { chmodSync, mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export const damages = {
  empty: (path: string) => truncateSync(path, 0),
  truncated: (path: string) => truncateSync(path, Math.floor(statSync(path).size / 2)),
  zeroed: (path: string) => writeFileSync(path, Buffer.alloc(statSync(path).size || 512)),
  missing: (path: string) => rmSync(path),
}
export type Damage = keyof typeof damages

export const allDamages = Object.keys(damages) as Damage[]
export const whileThere = allDamages.filter((damage) => damage !== 'missing')

/** The command at the end of a message, on a line of its own or after "run:". */
export const commandIn = (message: string): string =>
  /(?:\n {2}|run: )([^\n]+)$/.exec(message.trimEnd())?.[1] ?? 'false'

/** Other users can enter it, because root runs the database as another user. The space tests quoting. */
export function openFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout recovery-'))
  chmodSync(folder, 0o755)
  return folder
}
