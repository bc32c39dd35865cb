/**
 * How a probe reports that a customer has used up its relayed messages. Released probes report it only with
 * this text, so the coordinator parses it.
 */
import type { ResultDetail } from './results.ts'

/** Also assumed for a probe that does not report its own cap. */
export const relayPerHourDefault = 60

export const relayCapReason = (perHour: number): string =>
  `This customer has used its ${perHour} relayed messages an hour. Use longer intervals, or raise ` +
  'MAILSCOUT_RELAY_PER_HOUR on the probe.'

/** The cap that kept this test from running, or null. */
export function relayCapOf({ reason = '' }: ResultDetail): number | null {
  const [, perHour] = /^This customer has used its (\d{1,7}) relayed messages an hour/.exec(reason) ?? []
  return perHour === undefined ? null : Number(perHour)
}
