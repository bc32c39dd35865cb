/**
 * One-off commands that use the coordinator's settings and run instead of it. Each is loaded only when it
 * runs, because some need the whole coordinator, and loading that takes longer than most commands do.
 */
import { resolve } from 'node:path'
import { MailscoutError } from '../../common/errors.ts'
import type { CoordinatorOptions } from '../app.ts'

type Command = (options: CoordinatorOptions) => Promise<void>

const withoutArguments = new Map<string, () => Promise<Command>>([
  ['move', async () => (await import('./backup.ts')).move],
  ['rotate-secrets', async () => (await import('./rotate-secrets.ts')).runRotation],
  ['replace-root-key', async () => (await import('./replace-root-key.ts')).runRootKeyReplacement],
  ['sign-in', async () => (await import('./sign-in.ts')).printSignInLink],
  ['cancel-dead-host-alert', async () => (await import('./cancel-dead-host-alert.ts')).cancelDeadHostAlert],
])

/** Returns undefined if there are no arguments. Throws CONFIG_INVALID. */
export function readCommand(args: readonly string[]): Command | undefined {
  const [name, file = ''] = args
  const hasFile = args.length === 2 && /^[^-]/.test(file)
  if (name === undefined) return undefined
  const ofData = () => import('./backup.ts')
  if (name === 'backup' && hasFile) return async (options) => (await ofData()).backUp(options, resolve(file))
  if (name === 'restore' && hasFile)
    return async (options) => (await ofData()).restore(options, resolve(file))
  if (name === 'upgrade-database' && args.length <= 2 && /^\d*$/.test(file))
    return async (options) =>
      (await ofData()).upgradeDatabase(options, file === '' ? undefined : Number(file))
  const load = args.length === 1 ? withoutArguments.get(name) : undefined
  if (load !== undefined) return async (options) => (await load())(options)
  throw new MailscoutError(
    'CONFIG_INVALID',
    `Unknown command ${args.join(' ')}. Use sign-in, rotate-secrets, backup FILE, restore FILE, move, ` +
      'replace-root-key, cancel-dead-host-alert or upgrade-database [VERSION]',
  )
}
