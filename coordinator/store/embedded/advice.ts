/** What to do about an embedded database that does not work. */
import { shellWord } from '../../../common/host/shell.ts'
import type { Place } from './place.ts'

type Where = Pick<Place, 'home' | 'data'>

const latestBackup =
  'stop Mailscout, and restore your latest backup, which "mailscout serve" keeps in DATA_DIR/backups by ' +
  'default:'

export const missingVersionAdvice = (major: number): string =>
  `Install that version, for example with "apt install postgresql-${major}". If your distribution has ` +
  `dropped it, apt.postgresql.org has it. Or install a newer one, ${latestBackup}\n` +
  '  mailscout restore FILE'

export const restoreAdvice = ({ home }: Where): string =>
  'If the folder is an incomplete copy, copy it again while Mailscout is stopped. Otherwise ' +
  `${latestBackup}\n` +
  `  mv ${shellWord(home)} ${shellWord(`${home}.damaged`)} && mailscout restore FILE`

/** `output` is PostgreSQL's, in the C locale: a server that does not start gives no error code. */
export function adviceFor(output: string, place: Where): string {
  if (/No space left|quota exceeded/.test(output))
    return `Free some space on the disk of ${place.data}, and start again.`
  const file = /\b(postgresql(\.auto)?|pg_hba|pg_ident)\.conf\b/.exec(output)?.[0]
  if (file !== undefined) {
    const path = `${place.data}/${file}`
    return `Correct ${file}, or have it rebuilt:\n  mv ${shellWord(path)} ${shellWord(`${path}.damaged`)}`
  }
  if (/Permission denied/.test(output))
    return `Give the files' owner access to them:\n  chmod -R u+rwX ${shellWord(place.data)}`
  const isDamaged = /PANIC:|pg_control|control file|startup process .* exit code|No such file or dir/i.test(
    output,
  )
  return isDamaged ? `Its files are damaged. ${restoreAdvice(place)}` : ''
}
