/** Logs every message that carried a token as a JSON line, in a size-limited file in the state directory. */
import { appendFileSync, renameSync, statSync } from 'node:fs'
import { join } from 'node:path'

export type Journal = (entry: Record<string, unknown>) => void

export const journalPath = (stateDir: string): string => join(stateDir, 'responder.log')

const journalBytesMax = 1024 * 1024

export const journalLine = (wallMs: number, entry: Record<string, unknown>): string =>
  `${JSON.stringify({ time: new Date(wallMs).toISOString(), part: 'responder', ...entry })}\n`

/** Keeps the newest one to two MiB, in `responder.log` and `responder.log.1`. Never throws. */
export function createFileJournal(stateDir: string | undefined, wallMs: () => number): Journal {
  return (entry) => {
    if (stateDir === undefined) return
    const path = journalPath(stateDir)
    try {
      if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) > journalBytesMax)
        renameSync(path, `${path}.1`)
      appendFileSync(path, journalLine(wallMs(), entry), { mode: 0o600 })
    } catch {
      // A full disk must not prevent a reply.
    }
  }
}
