/**
 * How a probe says that a customer has used up its relayed messages. Released probes say it only in these
 * words, so the coordinator reads the words.
 */
import type { ResultDetail } from './results.ts'

/** Also that of a probe that does not report its own. */
export const relayPerHourDefault = 60

export const relayCapReason = (perHour: number): string =>
  `This customer has used its ${perHour} relayed messages an hour. Use longer intervals, or raise ` +
  'MAILSCOUT_RELAY_PER_HOUR on the probe.'

/** The cap that kept this test from running, or null. */
export function relayCapOf({ reason = '' }: ResultDetail): number | null {
  const [, perHour] = /^This customer has used its (\d{1,7}) relayed messages an hour/.exec(reason) ?? []
  return perHour === undefined ? null : Number(perHour)
}
