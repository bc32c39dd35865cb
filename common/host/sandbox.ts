/** How systemd's sandbox around this process treats a path. */
import { existsSync, readFileSync, realpathSync } from 'node:fs'

/**
 * `read-only` comes from ProtectSystem, `hidden` from ProtectHome, and `temporary` from PrivateTmp, whose
 * files are deleted when the service stops.
 */
export type Restriction = 'read-only' | 'hidden' | 'temporary'

/** `unit` is null outside our units. `mountInfo` has the format of /proc/self/mountinfo. */
export type Sandbox = { unit: string | null; mountInfo: string }

export function readSandbox(): Sandbox {
  const read = (name: string) =>
    existsSync(`/proc/self/${name}`) ? readFileSync(`/proc/self/${name}`, 'utf8') : ''
  const unit = /\/(mailscout[^/\n]*\.service)$/m.exec(read('cgroup'))?.[1] ?? null
  return { unit, mountInfo: unit === null ? '' : read('mountinfo') }
}

export const restrictionOn = (sandbox: Sandbox, path: string): Restriction | null =>
  restrictionAmong(sandbox.mountInfo, existsSync(path) ? realpathSync(path) : path)

export function restrictionAmong(mountInfo: string, path: string): Restriction | null {
  // Of two mounts on the same folder, the later one covers the other.
  const mount = mountInfo
    .split('\n')
    .flatMap(parseMount)
    .filter(({ folder }) => folder === '/' || `${path}/`.startsWith(`${folder}/`))
    .toSorted((a, b) => a.folder.length - b.folder.length)
    .at(-1)
  if (mount === undefined) return null
  if (mount.source.includes('/systemd-private-')) return 'temporary'
  if (mount.isReadOnly && ['/home', '/root', '/run/user'].includes(mount.folder)) return 'hidden'
  // No drop-in helps if the file system itself is read-only.
  return mount.isReadOnly && mount.isOnWritableDisk ? 'read-only' : null
}

function parseMount(line: string) {
  const [, , , source, folder, options, ...rest] = line.split(' ')
  if (source === undefined || folder === undefined) return []
  return {
    source,
    folder: folder.replace(/\\(\d{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8))),
    isReadOnly: options?.split(',')[0] === 'ro',
    isOnWritableDisk: rest.at(-1)?.split(',')[0] === 'rw',
  }
}
