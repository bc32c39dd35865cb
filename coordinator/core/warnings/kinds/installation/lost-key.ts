/** This coordinator works with a substitute for a key that has vanished. */
import { lostKeyText } from '../../../operations/root-key.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

export const keyLost = fault<InstallationEvidence>({
  title: 'Key missing',
  advice: 'Copy it from another coordinator or from a backup, and restart.',
  opensAfterMs: 0,
  find: ({ lost_key }) =>
    lost_key
      ? [
          {
            key: lost_key.name,
            name: `Key ${lost_key.name}`,
            text: lostKeyText(lost_key),
            advice: lost_key.advice,
            brief: { forms: ['It was missing, so a new one was made'], notes: ['Restore it from a backup'] },
          },
        ]
      : [],
})
