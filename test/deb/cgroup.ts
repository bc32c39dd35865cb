/** A control group of a booted system's own, so that its systemd changes none of this machine's. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync } from 'node:fs'
import { join } from 'node:path'

/** Makes an empty group below that of this process, and returns its folder. */
export function createCgroup(name: string): string {
  const hierarchy = existsSync('/sys/fs/cgroup/unified') ? '/sys/fs/cgroup/unified' : '/sys/fs/cgroup'
  const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '/'
  const folder = join(hierarchy, own, `${name}-${process.pid}`)
  mkdirSync(folder)
  return folder
}

export const isEmptyCgroup = (folder: string): boolean =>
  readFileSync(join(folder, 'cgroup.events'), 'utf8').includes('populated 0')

export function removeCgroup(folder: string): void {
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) removeCgroup(join(folder, entry.name))
  rmdirSync(folder)
}
