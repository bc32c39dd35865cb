/** The daily backup has failed. After a restart, that is not known until it has been tried again. */
import { type DailyBackups, newestBackup } from '../../../operations/daily-backups.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

const onHost = ({ host }: DailyBackups): string => (host ? ` on ${host}` : '')

export function latestBackupText(backups: DailyBackups): string {
  const newest = newestBackup(backups.files)
  const place = backups.folder + onHost(backups)
  return newest ? `The latest is ${newest.name} in ${place}.` : `There is none in ${place} yet.`
}

export const backupFailing = fault<InstallationEvidence>({
  title: 'Backup failed',
  advice: 'Remove the cause, or set MAILSCOUT_BACKUP_DIR to another folder. It is tried again every hour.',
  find({ backups }) {
    if (backups === null || (backups.was_tried && backups.problem === null)) return []
    return [
      {
        name: 'Daily backup',
        text: backups.problem === null ? null : `It failed${onHost(backups)}: ${backups.problem}.`,
        brief: { forms: ['It failed'], quote: backups.problem },
      },
    ]
  },
})
