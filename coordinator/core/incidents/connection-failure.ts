/** Says how a connection failed. It reads the result's `reason`, which probes of every version send. */
import type { ResultDetail } from '../../../common/wire/results.ts'

const timeout = /\bETIMEDOUT\b| within [\d.]+ s\b|^The timeout is too short|\btimed out\b/

/** Each is followed by the host, so that a shortened text loses the host first. */
const failures: readonly [RegExp, string][] = [
  [/\bECONNREFUSED\b/, 'connection refused by'],
  [/\bECONNRESET\b/, 'connection reset by'],
  [/\bE(HOST|NET)(UNREACH|DOWN)\b/, 'no route to'],
  [timeout, 'timed out connecting to'],
]

/** The rest is about other hosts than the one that the result names. */
const ownReason = ({ reason = '' }: ResultDetail): string => reason.split(' Also tried: ')[0] ?? ''

export const hasTimedOut = (detail: ResultDetail): boolean => timeout.test(ownReason(detail))

export function whyNotConnected(detail: ResultDetail): string {
  const [, text = 'no connection to'] = failures.find(([pattern]) => pattern.test(ownReason(detail))) ?? []
  return `${text} ${detail.mx ?? 'the mail server'}`
}
