/** What is slow to make, and is needed by several processes of one run, such as the packed package. */
import { execFile } from 'node:child_process'
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'

/** The first process that asks makes it, for itself and all that it starts, and removes it at its exit. */
export function runFolder(): string {
  if (process.env.TEST_RUN_FOLDER !== undefined) return process.env.TEST_RUN_FOLDER
  // As the labs, where every user may reach it.
  const folder = mkdtempSync('/var/tmp/mailscout-run-')
  chmodSync(folder, 0o755)
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }))
  process.env.TEST_RUN_FOLDER = folder
  return folder
}

/** Returns a folder that the shell script has filled. Whoever asks meanwhile waits for it. */
export async function madeOnce(name: string, script: string, ...args: string[]): Promise<string> {
  const folder = join(runFolder(), name)
  const once = `[ ! -e "$0.done" ] || exit 0; rm -rf "$0"; mkdir "$0"; cd "$0"\n${script}\ntouch "$0.done"`
  await promisify(execFile)('flock', [`${folder}.lock`, 'sh', '-ec', once, folder, ...args])
  return folder
}
