/** The provider issues no access token for the monitor's login. That stops its tests, but is no outage. */

import type { TestOutcome } from '../../evidence.ts'
import { acrossLocations, type Kind } from '../../kind.ts'

const isRejected = ({ detail }: TestOutcome): boolean => detail.stage === 'oauth'

export const oauthRejected: Kind<{ locations: { since_ms: number; reason: string }[] }> = {
  title: 'OAuth credentials rejected',
  observe: ({ tests }) =>
    acrossLocations(
      tests
        .filter(isRejected)
        .map(({ finished_ms, detail }) => ({ since_ms: finished_ms, reason: detail.reason ?? '' })),
    ),
  isOver: (_, { tests }) => tests.some(({ outcome }) => outcome !== 'not_run'),
  brief: () => ({ forms: ['OAuth login rejected, nothing is tested'], notes: ["Edit the monitor's login"] }),
  describe: ({ locations: [first] }) =>
    `The monitor cannot log in, so nothing is tested until you edit its login. ${first?.reason ?? ''}`,
  isSuggestedBy: isRejected,
}
