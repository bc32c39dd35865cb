import { basename } from 'node:path'
import { shellWord } from '../../common/host/shell.ts'

const scratch = '/var/tmp/mailscout-keys'

/** The backup goes into a folder of its own, so that the database keeps all that has happened since. */
export const restoreKeyAdvice = (path: string): string =>
  'Copy it from another coordinator, or take it from a backup:\n' +
  `  DATABASE_URL= DATA_DIR=${scratch} mailscout restore FILE && ` +
  `cp ${scratch}/keys/${basename(path)} ${shellWord(path)} && rm -r ${scratch}`
