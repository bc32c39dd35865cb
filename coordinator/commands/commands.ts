/** One-off commands that use the coordinator's settings and run instead of it. */
import { resolve } from 'node:path'
import { MailscoutError } from '../../common/errors.ts'
import type { CoordinatorOptions } from '../app.ts'
import { backUp, move, restore, upgradeDatabase } from './backup.ts'
import { cancelDeadHostAlert } from './cancel-dead-host-alert.ts'
import { runRootKeyReplacement } from './replace-root-key.ts'
import { runRotation } from './rotate-secrets.ts'
import { printSignInLink } from './sign-in.ts'

type Command = (options: CoordinatorOptions) => Promise<void>

/** Returns undefined if there are no arguments. Throws CONFIG_INVALID. */
export function readCommand(args: readonly string[]): Command | undefined {
  const [name, file = ''] = args
  const hasFile = args.length === 2 && /^[^-]/.test(file)
  if (name === undefined) return undefined
  if (name === 'backup' && hasFile) return (options) => backUp(options, resolve(file))
  if (name === 'restore' && hasFile) return (options) => restore(options, resolve(file))
  if (name === 'move' && args.length === 1) return move
  if (name === 'upgrade-database' && args.length <= 2 && /^\d*$/.test(file))
    return (options) => upgradeDatabase(options, file === '' ? undefined : Number(file))
  if (name === 'rotate-secrets' && args.length === 1) return runRotation
  if (name === 'replace-root-key' && args.length === 1) return runRootKeyReplacement
  if (name === 'sign-in' && args.length === 1) return printSignInLink
  if (name === 'cancel-dead-host-alert' && args.length === 1) return cancelDeadHostAlert
  throw new MailscoutError(
    'CONFIG_INVALID',
    `Unknown command ${args.join(' ')}. Use sign-in, rotate-secrets, backup FILE, restore FILE, move, ` +
      'replace-root-key, cancel-dead-host-alert or upgrade-database [VERSION]',
  )
}
