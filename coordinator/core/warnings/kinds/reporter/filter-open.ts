/** A mail filter fails, and the server is set to accept mail without it. So the tests pass. */
import type { ServerEvidence } from '../../../reporters/evidence.ts'
import { several } from '../../../text/numbers.ts'
import type { Kind } from '../../kind.ts'
import { type FaultFacts, lastingFault } from './lasting-fault.ts'

/** Longer than a filter takes to restart, or a virus scanner to load its signatures. */
const restartS = 300

export const filterOpen: Kind<FaultFacts, ServerEvidence> = {
  title: 'Mail not filtered',
  ...lastingFault('open_filter', restartS),
  brief: ({ text }) => ({ forms: ['filter down, mail passes unchecked'], quote: text }),
  describe: ({ host, text, messages }) =>
    `A mail filter on ${host} is failing, and ${several(messages, 'message')} passed without it: ` +
    `"${text}". Start the filter, and check its log. Until then, it neither checks nor signs mail`,
}
