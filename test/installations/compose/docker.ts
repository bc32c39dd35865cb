/** What the container tests share. */
import { execFile } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { until } from '../system/lab/until.ts'

export const root = join(import.meta.dirname, '../../..')
export const folder = mkdtempSync(join(tmpdir(), 'mailscout-compose-'))
export const prefix = `scout${process.pid}`
export const key = 'the-key-of-the-operator-of-this-test-run'

export const sh = async (line: string, cwd = folder): Promise<string> =>
  (await promisify(execFile)('sh', ['-ec', line], { cwd, maxBuffer: 2 ** 28 })).stdout.trim()

export const soon = (what: string, look: () => Promise<unknown>) =>
  until(
    what,
    () =>
      look().then(
        (seen) => seen !== false,
        () => false,
      ),
    { withinMs: 150_000, everyMs: 1000 },
  )
