/** The database was migrated without a backup. Nothing can make up for that, so the fault ends by itself. */
import { dayMs } from '../../../../../common/durations.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

export const upgradeWithoutBackup = fault<InstallationEvidence>({
  title: 'Upgraded without a backup',
  advice:
    'The previous version can restore only a backup from before the upgrade. If you may want to roll back, ' +
    'copy the latest of those elsewhere before it is deleted.',
  opensAfterMs: 0,
  find: ({ upgrade, now_ms }) =>
    upgrade?.problem && now_ms < upgrade.at_ms + dayMs
      ? [
          {
            name: 'Backup before the upgrade',
            text: `The database was migrated without it, because it failed: ${upgrade.problem}.`,
            brief: { forms: ['It failed, and the upgrade went ahead', 'It failed'], quote: upgrade.problem },
          },
        ]
      : [],
})
