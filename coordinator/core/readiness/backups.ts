/** The daily backups of `mailscout serve`. The list has no such item while they are off. */
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function dailyBackups({ backups }: ReadinessFacts): ReadinessItem | null {
  if (backups === null) return null
  const { folder, newest, problem, commands = [] } = backups
  const title = 'Daily backups'
  const latest = newest === null ? `There is none in ${folder} yet.` : `The latest is ${newest} in ${folder}.`
  if (problem === null) return item('backups', title, 'ok', latest)
  return item('backups', title, 'warning', `Today's backup failed: ${problem}. ${latest}`, {
    consequence: 'If the database is lost, you lose everything since the latest backup.',
    steps: [
      commands.length > 0
        ? step('Give Mailscout a folder of its own. To allow this one, run:', 'Commands', commands.join('\n'))
        : step(
            'Remove the cause, or set MAILSCOUT_BACKUP_DIR to another folder. It is tried again every hour.',
          ),
    ],
  })
}
