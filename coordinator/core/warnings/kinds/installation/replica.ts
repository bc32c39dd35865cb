/** The standby of DATABASE_READ_URL is not used. */
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

export const replicaUnused = fault<InstallationEvidence>({
  title: 'Read replica not used',
  advice: 'Check the standby, its replication, and DATABASE_READ_URL.',
  find: ({ replica }) =>
    replica?.problem
      ? [
          {
            name: 'Read replica',
            text: `It is not used, because ${replica.problem}.`,
            brief: { forms: [`It is not used, because ${replica.problem}`, 'It is not used'] },
          },
        ]
      : [],
})
