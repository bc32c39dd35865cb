/** What one check concludes, and the phrases that several checks use. */
import type { CheckStatus } from '../../../common/deliverability/checks.ts'
import { countsIfLasting, type ProblemCode, problemOf } from '../../../common/deliverability/problems.ts'
import type { DnsFailure, FailedAnswer } from '../../../common/dns/records.ts'
import type { DomainRecord } from '../../../common/wire/deliverability.ts'

export type Verdict = { status: CheckStatus; code?: ProblemCode; detail: string }
/** `records`: the DNS records that the check read. */
export type VerdictWithRecords = { verdict: Verdict; records: DomainRecord[] }

export const good = (detail: string): Verdict => ({ status: 'good', detail })
export const bad = (code: ProblemCode, detail: string): Verdict => ({ status: 'bad', code, detail })
export const absent = (code: ProblemCode, detail: string): Verdict => ({ status: 'absent', code, detail })
export const unknown = (detail: string): Verdict => ({ status: 'unknown', detail })

export const outcome = (verdict: Verdict, ...records: DomainRecord[]): VerdictWithRecords => ({
  verdict,
  records,
})

/** Each completes "The look-up …". */
export const failureText: Record<DnsFailure, string> = {
  servfail: 'failed with SERVFAIL',
  refused: 'was refused by the resolver',
  timeout: 'timed out',
  unreachable: 'did not reach the resolver',
  malformed: 'got a malformed response',
  budget: 'was skipped, because the check had used up its look-ups',
  aborted: 'did not finish in time',
}

/** The other failures are those of our own resolver or limits. */
const failuresOfZone: readonly DnsFailure[] = ['servfail', 'timeout', 'malformed']

/** `code`: the problem that it becomes if it lasts. */
export const lookupFailed = (
  type: string,
  name: string,
  { reason }: FailedAnswer,
  code: ProblemCode = 'lookup_failing',
): Verdict => ({
  ...unknown(`The ${type} look-up of ${name} ${failureText[reason]}.`),
  ...(failuresOfZone.includes(reason) && { code }),
})

/** For a failure that must not become a problem however long it lasts, as when another check reports it. */
export const excused = (verdict: Verdict): Verdict =>
  countsIfLasting(verdict) ? unknown(verdict.detail) : verdict

/** `remarks`: a sentence for each part of what is published that has no effect. */
export function withRemarks(verdict: Verdict, remarks: readonly string[]): Verdict {
  if (remarks.length === 0) return verdict
  const detail = [verdict.detail, ...remarks].join(' ')
  return { ...verdict, ...(verdict.status === 'good' && { code: 'partly_ignored' }), detail }
}

/** Some patterns in mailauth take quadratic time, and no real record comes near this length. */
export const parsedCharsMax = 8192
export const tooLong = (what: string): Verdict =>
  unknown(`${what} has more than ${parsedCharsMax} characters, and was not checked.`)

export const quoted = (text: string): string => `"${text.length > 80 ? `${text.slice(0, 80)}...` : text}"`

const listedMax = 5

/** `a, b and c`. A long list ends in `and 3 more`. */
export function listed(items: readonly string[]): string {
  const shown =
    items.length > listedMax ? [...items.slice(0, listedMax), `${items.length - listedMax} more`] : items
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`
}

/** Worst first. A host that still receives mail must not hide one that may receive none. */
function rankOf(verdict: Verdict): number {
  if (verdict.status === 'bad' && problemOf(verdict.code)?.severity !== 'advice') return 0
  return countsIfLasting(verdict) ? 1 : { bad: 2, unknown: 3, good: 4, absent: 5 }[verdict.status]
}

/** Details of equivalent verdicts are joined. */
export function worstVerdict(verdicts: readonly Verdict[]): Verdict | undefined {
  const [first] = verdicts.toSorted((a, b) => rankOf(a) - rankOf(b))
  if (first === undefined) return undefined
  const alike = verdicts.filter(({ status, code }) => status === first.status && code === first.code)
  return { ...first, detail: [...new Set(alike.map(({ detail }) => detail))].join(' ') }
}
