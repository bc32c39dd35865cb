/** The server rejects every sender that it looks up on a blocklist. Allowlisted probes do not notice. */
import type { ServerEvidence } from '../../../reporters/evidence.ts'
import { several } from '../../../text/numbers.ts'
import type { Kind } from '../../kind.ts'
import { type FaultFacts, lastingFault } from './lasting-fault.ts'

export const blocklistBroken: Kind<FaultFacts, ServerEvidence> = {
  title: 'Blocklist rejects all senders',
  // Each rejection loses a message, so there is no time to wait.
  ...lastingFault('broken_blocklist', 0),
  isSevere: () => true,
  brief: ({ text }) => ({ forms: ['broken blocklist rejects all senders'], quote: text }),
  describe: ({ host, text, messages }) =>
    `${host} has rejected ${several(messages, 'message')} because a blocklist answers that every sender is ` +
    `listed: "${text}". Remove the list from the server's settings. If it refuses public resolvers, use it ` +
    'only with a resolver of your own',
}
