/** When a destination counts as failing, and when that is reported. The same for every channel and owner. */
import { minuteMs } from '../../../common/durations.ts'
import { accountChannels } from './capacity.ts'
import type { ChannelKind } from './channels.ts'

/** The failed attempts since the last success, and the time from the first to the latest. */
export type Failures = { count: number; span_ms: number }

const failuresMin = 3
/** Retries come within seconds, and a provider's short outage is not worth a notification. */
const lastingMs = 5 * minuteMs

/** `isRejected`: the latest attempt failed permanently. */
export function healthAfter(
  { count, span_ms }: Failures,
  { isRejected, isMonthlyTest }: { isRejected: boolean; isMonthlyTest: boolean },
): { isFailing: boolean; needsReport: boolean } {
  // Waiting for three monthly tests would take two more months.
  const isFailing = count >= failuresMin || (isRejected && isMonthlyTest)
  return { isFailing, needsReport: isFailing && (isRejected || span_ms >= lastingMs) }
}

/** Only the operator can fix an account, and its other destinations would fail too. */
export const mayBeAccountProblem = (channel: ChannelKind, isRejected: boolean): boolean =>
  accountChannels.includes(channel) && !isRejected
