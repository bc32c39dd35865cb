/** A destination keeps failing. The rules are the same for every channel and owner. */

import { minuteMs } from '../../../../../common/durations.ts'
import type { Brief } from '../../../notifications/brief.ts'
import { channelNames } from '../../../notifications/channels.ts'
import type { DestinationEvidence, NamedDestination } from '../../evidence.ts'
import { dailyTiming, type OwnKind, seenNow } from '../../kind.ts'

export type DestinationFacts = NamedDestination & { reason: string }

const failuresMin = 3
/** Retries come within seconds, and a provider's short outage is not worth a notification. */
const lastingMs = 5 * minuteMs

/** `count`: the failed attempts since the last success. Three monthly tests would take two more months. */
export const countsAsFailing = (
  count: number,
  latest: { isRejected: boolean; isMonthlyTest: boolean },
): boolean => count >= failuresMin || (latest.isRejected && latest.isMonthlyTest)

export const nameOfDestination = ({ channel, owner }: NamedDestination): string =>
  `${channelNames[channel]} of ${owner}`

const advice = 'Alerts do not reach it. Fix the cause, and send it a test message.'

const brief = ({ reason }: Pick<DestinationFacts, 'reason'>): Brief => ({
  forms: ['alerts do not reach it'],
  quote: reason,
})

export const destinationFailing: OwnKind<DestinationFacts, DestinationEvidence> = {
  title: 'Destination failing',
  observe({ destination, failing_reason: reason, failing_since_ms: since_ms, ...state }, open = []) {
    if (reason === null || since_ms === null) return []
    const lasts = state.is_rejected || (state.failed_ms ?? since_ms) - since_ms >= lastingMs
    const opens = lasts && state.disabled_reason === null
    return opens || open.length > 0 ? [seenNow({ ...destination, reason }, since_ms)] : []
  },
  isOver: () => true,
  timing: dailyTiming,
  nameOf: nameOfDestination,
  brief,
  describe: ({ address, reason }) => `It keeps failing: ${reason} (${address})`,
  advice,
  wording: ({ channel, owner, address, reason }) => ({
    title: `DESTINATION FAILING: ${channelNames[channel]} of ${owner}`,
    details: { address, response: reason, advice },
    sms: { before: `${channelNames[channel]} of `, name: owner, brief: brief({ reason }) },
  }),
}
