/** Whether the disk of the embedded database will be full soon. */

import { freeSpaceText, shortageText } from '../warnings/kinds/installation/disk.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function diskSpace({ disk, now_ms }: Pick<ReadinessFacts, 'disk' | 'now_ms'>): ReadinessItem | null {
  if (disk === null) return null
  const id = 'disk_space'
  const title = 'Disk space'
  const shortage = shortageText(disk, now_ms)
  if (shortage === null) return item(id, title, 'ok', freeSpaceText(disk))
  const kept = Number.isFinite(disk.retention_days) ? `for ${disk.retention_days} days` : 'forever'
  return item(id, title, 'warning', shortage, {
    consequence: 'On a full disk the database stops: no results are stored, and no outage is reported.',
    steps: [
      step(`Free up space on the disk that holds ${disk.folder}, or enlarge it.`),
      step(
        `Or keep fewer results: they are now kept ${kept}. Set MAILSCOUT_RETENTION_DAYS to a lower number, ` +
          'at least 14, and restart. Longer intervals also slow the growth.',
      ),
    ],
  })
}
