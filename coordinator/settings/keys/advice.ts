import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { shellWord } from '../../../common/host/shell.ts'

const scratch = '/var/tmp/mailscout-keys'

/** The backup goes into a folder of its own, so that the database keeps all that has happened since. */
const fromBackup = (copy: string): string =>
  `  DATABASE_URL= DATA_DIR=${scratch} mailscout restore FILE && ${copy} && rm -r ${scratch}`

export const restoreKeyAdvice = (path: string): string =>
  'Copy it from another coordinator, or take it from a backup:\n' +
  fromBackup(`cp ${scratch}/keys/${basename(path)} ${shellWord(path)}`)

/** Unless the whole folder was lost, its encryption key stays, because it may be newer than the backup. */
export function restoreKeysAdvice(folder: string): string {
  const to = shellWord(folder)
  const copy = existsSync(join(folder, 'coordinator.pem'))
    ? `cp ${scratch}/keys/root.* ${scratch}/keys/coordinator.* ${to}`
    : `mkdir -p ${to} && mv ${to} ${shellWord(`${folder}.incomplete`)} && cp -R ${scratch}/keys ${to}`
  return `Otherwise copy the folder from another coordinator, or use the newest backup:\n${fromBackup(copy)}`
}
