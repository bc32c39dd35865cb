/**
 * Unpacks Debian packages that conflict with the lab's, such as a second mail server, without installing
 * them.
 */
import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { apt } from './install.ts'

/** Throws with the end of apt's output if a package cannot be downloaded. */
export function unpack(packages: readonly string[], directory: string): void {
  mkdirSync(directory, { recursive: true })
  const download = () => apt(['download', ...packages], directory)
  if (download().status !== 0) {
    apt(['update'])
    const second = download()
    if (second.status !== 0)
      throw new Error(`apt-get download ${packages.join(' ')} failed:\n${second.output.slice(-3000)}`)
  }
  for (const file of globSync(join(directory, '*.deb'))) execFileSync('dpkg', ['-x', file, directory])
}
