/** The daily backups of `mailscout serve`. The list has no such item while they are off. */

import { backupFailing } from '../warnings/kinds/installation/backup.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function dailyBackups(facts: ReadinessFacts): ReadinessItem | null {
  const { backups } = facts
  if (backups === null) return null
  const { folder, newest, problem, commands = [] } = backups
  const title = 'Daily backups'
  const latest = newest === null ? `There is none in ${folder} yet.` : `The latest is ${newest} in ${folder}.`
  if (backupFailing.observe(facts).length === 0) return item('backups', title, 'ok', latest)
  return item('backups', title, 'warning', `Today's backup failed: ${problem}. ${latest}`, {
    consequence: 'If the database is lost, you lose everything since the latest backup.',
    steps: [
      commands.length > 0
        ? step('Give Mailscout a folder of its own. To allow this one, run:', 'Commands', commands.join('\n'))
        : step(backupFailing.advice),
    ],
  })
}
