/** Why Mailscout cannot write to a folder that it was given, and the commands that allow it. */
import { access, constants, mkdir, realpath, stat } from 'node:fs/promises'
import { MailscoutError } from '../errors.ts'
import { isSystemError, systemReason } from './failure.ts'
import { type Restriction, readSandbox, restrictionAmong } from './sandbox.ts'
import { shellWord } from './shell.ts'
import { userName } from './user.ts'

/** Mailscout owns `data` with its contents, and `backups` itself. A `spool` is another program's. */
export type FolderUse = 'data' | 'backups' | 'spool'

export class FolderError extends MailscoutError {
  readonly reason: string
  readonly commands: readonly string[]

  constructor(reason: string, commands: readonly string[]) {
    // With `&&`, they also work from a log that puts them on one line.
    const repair = commands.length === 0 ? '' : ` To allow it, run:\n\n  ${commands.join(' &&\n  ')}\n`
    super('CONFIG_INVALID', `${reason}.${repair}`)
    this.reason = reason
    this.commands = commands
  }
}

/** Creates the folder with `mode`, unless it is a spool. Throws a FolderError if it cannot be written to. */
export async function requireWritable(folder: string, use: FolderUse, mode = 0o700): Promise<void> {
  const sandbox = readSandbox()
  const restriction = restrictionAmong(sandbox.mountInfo, await realpath(folder).catch(() => folder))
  try {
    if (restriction === null) {
      if (use !== 'spool') await mkdir(folder, { recursive: true, mode })
      await access(folder, constants.W_OK | constants.X_OK)
      return
    }
  } catch (error) {
    const path = (isSystemError(error) && error.path) || folder
    if (!isSystemError(error, 'EACCES'))
      throw new FolderError(`Cannot use ${path}: ${systemReason(error)}`, [])
  }
  // Process 1 is a container's, whose paths and user names mean nothing on the host.
  if (process.pid === 1 && use !== 'spool') {
    const id = process.getuid?.()
    throw new FolderError(
      `The user id ${id} may not write to ${folder}. For the host's folder that is mounted there, run ` +
        `"sudo chown -R ${id} FOLDER" on the host. In Kubernetes, set fsGroup`,
      [],
    )
  }
  const user = userName()
  throw explain({ folder, use, user, unit: sandbox.unit, restriction, isOurs: await isOurs(folder) })
}

export type Refusal = {
  folder: string
  use: FolderUse
  user: string
  unit: string | null
  /** Null: the folder's permissions are the only obstacle. */
  restriction: Restriction | null
  isOurs: boolean
}

export function explain(refusal: Refusal): FolderError {
  const { folder, user, unit, restriction } = refusal
  const reasons = {
    'read-only': `${folder} is read-only in the sandbox of ${unit}`,
    hidden: `${folder} is hidden by the sandbox of ${unit}`,
    temporary: `${folder} is temporary in the sandbox of ${unit}, and deleted when that stops`,
  }
  const reason = restriction === null ? `The user ${user} may not write to ${folder}` : reasons[restriction]
  const restart = unit === null ? [] : ['sudo systemctl daemon-reload', `sudo systemctl restart ${unit}`]
  return new FolderError(reason, [...permissionCommands(refusal), ...dropInCommands(refusal), ...restart])
}

function permissionCommands({ folder, use, user, isOurs }: Refusal): string[] {
  const path = shellWord(folder)
  if (use === 'spool') return [`sudo usermod -aG "$(stat -c %G ${path})" ${user}`]
  if (isOurs) return []
  return [`sudo mkdir -p ${path}`, `sudo chown ${use === 'data' ? '-R ' : ''}${user} ${path}`]
}

function dropInCommands({ folder, unit, restriction }: Refusal): string[] {
  if (restriction === null) return []
  // With the dash, the service still starts while that disk is missing.
  const optional = `-${folder.replaceAll('%', '%%')}`
  const path = /[\s"'\\:]/.test(optional) ? JSON.stringify(optional) : optional
  const lines = {
    'read-only': [`ReadWritePaths=${path}`],
    // This shows the one folder, and keeps the other homes hidden.
    hidden: ['ProtectHome=tmpfs', `BindPaths=${path}`],
    temporary: [`BindPaths=${path}`],
  }[restriction]
  const dropIns = shellWord(`/etc/systemd/system/${unit}.d`)
  const text = ['[Service]', ...lines].map(shellWord).join(' ')
  return [`sudo mkdir -p ${dropIns}`, `printf '%s\\n' ${text} | sudo tee -a ${dropIns}/paths.conf`]
}

const isOurs = (folder: string): Promise<boolean> =>
  stat(folder).then(
    ({ uid }) => uid === process.getuid?.(),
    () => false,
  )
