/** The released versions, whose data and programs must keep working. It needs the repository's history. */
import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'

export const releases = {
  '0.1': 'b59696a',
  '0.2': 'dd6dbf4',
  '0.3': '3b47252a',
  '0.4': '7580bae1',
  '0.5': 'fb7c4a3f',
  '0.6': '11daa4b4',
  '0.7': '8837d132',
  '0.8': '89082abf',
  '0.9': '31f662cbc',
}

export function checkOutRelease(version: keyof typeof releases, folder: string): string {
  mkdirSync(folder, { recursive: true })
  const args = ['-ec', 'git archive "$0" | tar -xC "$1"', releases[version], folder]
  execFileSync('sh', args, { cwd: join(import.meta.dirname, '../..') })
  return folder
}
