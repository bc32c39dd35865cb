/** A provider has said that a destination is gone, so nothing more is sent to it. */

import type { Brief } from '../../../notifications/brief.ts'
import type { DestinationEvidence } from '../../evidence.ts'
import { type OwnKind, seenNow, usualTiming } from '../../kind.ts'
import { type DestinationFacts, nameOfDestination } from './failing.ts'

const advice = 'It gets no alerts. Enter a new address, or send it a test message to enable it again.'

const brief = ({ reason }: Pick<DestinationFacts, 'reason'>): Brief => ({
  forms: ['it gets no more alerts'],
  quote: reason,
})

export const destinationDisabled: OwnKind<DestinationFacts, DestinationEvidence> = {
  title: 'Destination disabled',
  observe: ({ destination, disabled_reason: reason, now_ms }) =>
    reason === null ? [] : [seenNow({ ...destination, reason }, now_ms)],
  isOver: () => true,
  // Only a person enables it again.
  timing: { ...usualTiming, flappingMs: 0 },
  nameOf: nameOfDestination,
  brief,
  describe: ({ address, reason }) => `It is disabled: ${reason} (${address})`,
  advice,
  wording: ({ channel, owner, address, reason }) => ({
    title: `DESTINATION DISABLED: ${channel} of ${owner}`,
    details: { address, response: reason, advice },
    sms: { before: `${channel} of `, name: owner, brief: brief({ reason }) },
  }),
}
