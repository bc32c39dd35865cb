/** Control groups of version 2. A process stays in its group even if it becomes a daemon. */
import { existsSync, globSync, mkdirSync, readdirSync, readFileSync, rmdirSync } from 'node:fs'
import { join } from 'node:path'
import { readOrNothing } from './processes.ts'

/** Makes an empty group below that of this process, and returns its folder. */
export function createCgroup(name: string): string {
  const hierarchy = existsSync('/sys/fs/cgroup/unified') ? '/sys/fs/cgroup/unified' : '/sys/fs/cgroup'
  if (!existsSync(join(hierarchy, 'cgroup.controllers'))) throw new Error('there are no cgroups of version 2')
  const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '/'
  const folder = join(hierarchy, own, `${name}-${process.pid}`)
  mkdirSync(folder)
  return folder
}

export const isEmptyCgroup = (folder: string): boolean =>
  readFileSync(join(folder, 'cgroup.events'), 'utf8').includes('populated 0')

/** Of all processes that ever ran in the group or below it. */
export function cpuSecondsOf(folder: string): number {
  return Number(/^usage_usec (\d+)/m.exec(readFileSync(join(folder, 'cpu.stat'), 'utf8'))?.[1]) / 1e6
}

/** Also those of the groups below it. */
export function processesOfCgroup(folder: string): number[] {
  return globSync('**/cgroup.procs', { cwd: folder }).flatMap((file) =>
    // A booted system may have just removed that group.
    readOrNothing(join(folder, file)).split('\n').map(Number).filter(Boolean),
  )
}

export function removeCgroup(folder: string): void {
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) removeCgroup(join(folder, entry.name))
  rmdirSync(folder)
}
