/** Labels for warning subjects and close reasons. */

import type { Warning } from '../api/resources.ts'

export const subjectNames: Record<Warning['subject'], string> = {
  monitor: 'Monitors',
  reporter: 'Mail queues',
  probe: 'Probes',
  destination: 'Destinations',
  installation: 'Installation',
}

export const closedBecause: Record<NonNullable<Warning['close_reason']>, string> = {
  cleared: 'cleared',
  unobserved: 'closed after a week without evidence',
  monitor_paused: 'closed when the monitor was paused',
  monitor_deleted: 'closed when the monitor was deleted',
  target_changed: 'closed when the target was changed',
  reporter_revoked: 'closed when the reporter was revoked',
  check_disabled: 'closed when the check was disabled',
  probe_retired: 'closed when the probe was retired',
  destination_changed: 'closed when its settings were changed',
  destination_removed: 'closed when the destination was removed',
}
