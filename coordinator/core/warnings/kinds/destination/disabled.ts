/** A destination is gone, or its owner has opted out, so nothing more is sent to it. */

import type { Brief } from '../../../notifications/brief.ts'
import { channelNames } from '../../../notifications/channels.ts'
import type { DestinationEvidence } from '../../evidence.ts'
import { type OwnKind, seenNow, usualTiming } from '../../kind.ts'
import { type DestinationFacts, nameOfDestination } from './failing.ts'

const advice = 'It gets no alerts. Enter a new address, or send it a test message to enable it again.'

/** Nothing but an opt-out disables a number for SMS. */
const adviceOf = ({ channel }: DestinationFacts): string =>
  channel === 'sms'
    ? 'It gets no SMS until its owner texts START or UNSTOP to the sender. If replies do not reach ' +
      'Mailscout, send it a test message afterwards.'
    : advice

const brief = ({ channel, reason }: DestinationFacts): Brief =>
  channel === 'sms'
    ? { forms: ['it has opted out'], notes: ['It gets no SMS until it replies START'] }
    : { forms: ['it gets no more alerts'], quote: reason }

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
  adviceOf,
  wording: (facts) => ({
    title: `DESTINATION DISABLED: ${nameOfDestination(facts)}`,
    details: { address: facts.address, response: facts.reason, advice: adviceOf(facts) },
    sms: { before: `${channelNames[facts.channel]} of `, name: facts.owner, brief: brief(facts) },
  }),
}
