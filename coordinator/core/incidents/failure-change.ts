/** Tells whether tests still fail in the way that an incident's cause describes. */
import type { TestResult } from '../../../common/wire/results.ts'
import type { Cause } from './cause.ts'

/** The timeline of a server that alternates between two failures for weeks must stay readable. */
export const causeChangesLoggedMax = 20

/** Equal for two tests that fail in the same way. It is only compared, and never shown. */
export function failureKey({ outcome, detail }: Pick<TestResult, 'outcome' | 'detail'>): string {
  const { direction, port, stage, reason_code, mx_answer, preferred_mx } = detail
  // A timeout has the response that accepted the message, and a delay notification comes only now and then.
  const response = outcome === 'timeout' ? mx_answer?.server_words : (detail.dsn_words ?? detail.server_words)
  const answers = [mx_answer?.outcome, preferred_mx?.outcome]
  return [outcome, direction, port, stage, reason_code, ...answers, gistOf(response)].join('|')
}

export const locationFailureKey = (probeId: string, test: Pick<TestResult, 'outcome' | 'detail'>): string =>
  `${probeId} ${failureKey(test)}`

/** The reply code and the first plain words. Ids, hosts and times differ from one response to the next. */
function gistOf(response: string | null | undefined): string {
  const [code = '', ...words] = (response ?? '').toLowerCase().split(/\s+/)
  const plain = words.filter((word) => /^\p{L}+[.,:;!]?$|^[45]\.\d+\.\d+$/u.test(word))
  return [code.slice(0, 4), ...plain.slice(0, 8)].join(' ').slice(0, 100)
}

/** A cause stands while any location still fails in its way, so locations that differ do not take turns. */
export const hasChanged = (causeKey: string, failingKeys: readonly string[], quorum: number): boolean =>
  failingKeys.length >= quorum && !failingKeys.includes(causeKey)

/** A reporter had recorded a fault, and now records another. */
export function isOtherFault(before: Cause, now: Cause): boolean {
  const faultOf = ({ diagnosis, facts }: Cause) =>
    diagnosis?.is_fault && facts.finding?.source === 'reporter'
      ? [facts.finding.code, facts.finding.next, gistOf(facts.finding.response)].join('|')
      : undefined
  const then = faultOf(before)
  const since = faultOf(now)
  return then !== undefined && since !== undefined && then !== since
}
