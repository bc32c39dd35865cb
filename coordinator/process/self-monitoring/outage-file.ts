/**
 * Persists a coordinator's own outage across restarts, so that a restart loop alerts only once and the next
 * healthy process reports the recovery. Times are wall-clock times.
 */
import { constants, readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { Type } from 'typebox'
import { Value } from 'typebox/value'
import { fileCalls } from '../../../common/host/file-calls.ts'

const Saved = Type.Object({ since_ms: Type.Integer({ minimum: 0 }), alerted: Type.Boolean() })
export type SavedOutage = Type.Static<typeof Saved>

/** The file always has this size and is overwritten in place, which also works when the disk is full. */
const fileBytes = 64

export function readOutage(path: string): SavedOutage | null {
  try {
    const saved: unknown = JSON.parse(readFileSync(path, 'utf8'))
    return Value.Check(Saved, saved) ? saved : null
  } catch {
    return null
  }
}

export function writeOutage(path: string, outage: SavedOutage | null): Promise<void> {
  const flag = constants.O_WRONLY | constants.O_CREAT
  const text = JSON.stringify(outage).padEnd(fileBytes)
  return fileCalls.run(dirname(path), () => writeFile(path, text, { flag, flush: true }))
}
