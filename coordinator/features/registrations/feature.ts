/**
 * Domain expiry, by RDAP. The job starts the look-ups that are due, and the queue makes their requests.
 * The warning is declared in ./core/warning.ts.
 *
 * Outside this folder, the settings switch it on, and a domain shows and renews its registrations
 * (coordinator/store/domains/registrations.ts).
 */
import { secondMs } from '../../../common/durations.ts'
import type { Feature } from '../feature.ts'
import { registryQueue } from './flow/queue.ts'
import { scheduleLookUps } from './flow/schedule.ts'
import { expiredRdapRows } from './store/servers.ts'

export const registrations: Feature = {
  queues: [registryQueue],
  jobs: [
    (context) => ({
      name: 'scheduling look-ups of domain registrations',
      everyMs: 10 * secondMs,
      run: () => scheduleLookUps(context),
    }),
  ],
  expiredRows: expiredRdapRows,
}
