/**
 * Domain expiry, by RDAP. The job starts the look-ups that are due, and the queue makes their requests.
 * core/warning.ts has the warning. The domain's resource shows the result (store/domains/registrations.ts).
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
