/** What to say if a data directory has been in use, but its database is gone. */
import { shellWord } from '../../../common/host/shell.ts'

export type MissingDatabase = {
  dataDir: string
  /** Such as `The database at HOST`. */
  database: string
  state: 'is missing' | 'is empty' | 'does not exist'
  /** The entries of the data directory that belong to the former installation. */
  entries: readonly string[]
  /** Another database that may have the data: the embedded one, or the one last used, by its description. */
  other: { kind: 'embedded' } | { kind: 'external'; description: string } | null
  /** A name for the folder that takes those entries. */
  aside: string
}

function otherAdvice({ other }: MissingDatabase): string {
  if (other === null) return 'Check DATABASE_URL, and that all disks are mounted.'
  if (other.kind === 'external')
    return `It last used the database at ${other.description}: check DATABASE_URL.`
  return 'It has an embedded database: remove DATABASE_URL to use that, or copy it with "mailscout move".'
}

export function missingDatabaseText(missing: MissingDatabase): string {
  const { dataDir, database, state, entries, aside } = missing
  const create = state === 'does not exist' ? 'create an empty database, ' : ''
  return (
    `${database} ${state}, although ${dataDir} has been in use. ${otherAdvice(missing)}\n` +
    `If the data is lost, ${create}stop Mailscout, and restore the latest backup. The daily ones are in ` +
    `MAILSCOUT_BACKUP_DIR, by default ${dataDir}/backups:\n` +
    '  mailscout restore FILE\n' +
    'Or start afresh, with no monitors, and with keys that no probe or responder knows:\n' +
    `  cd ${shellWord(dataDir)} && mkdir ${aside} && mv ${entries.join(' ')} ${aside}`
  )
}
