/** A DMARC (RFC 9990) or TLS (RFC 8460) aggregate report, reduced to what Mailscout shows. */
import { dayMs, isoTime } from '../../../../common/durations.ts'

export const reportKinds = ['dmarc', 'tls'] as const
export type ReportKind = (typeof reportKinds)[number]

/** `aligned`: it passed for the domain in From. `passed`: it passed, but does not count for DMARC. */
export const outcomes = ['aligned', 'passed', 'failed', 'none'] as const
export type DmarcOutcome = (typeof outcomes)[number]

/** Of several signatures, this holds the one that says most. */
export type Authentication = {
  spf: DmarcOutcome
  spf_domain: string
  dkim: DmarcOutcome
  dkim_domain: string
  selector: string
  /** The reporting organization says so. */
  forwarded: boolean
}

/** `address` is empty if the report gives none. `blocked`: how many were rejected or quarantined. */
export type DmarcRow = Authentication & { address: string; messages: number; blocked: number }

/** `mx` is empty if the session failed before one was chosen. `detail` is the report's own text. */
export type TlsFailure = { mx: string; reason: string; detail: string; sessions: number }

export type Content = { kind: 'dmarc'; rows: DmarcRow[] } | { kind: 'tls'; rows: TlsFailure[] }

export type AggregateReport = Content & {
  domain: string
  /** Its contact address, or else its name. Anybody can claim either. */
  reporter: string
  organization: string
  report_id: string
  begin_ms: number
  end_ms: number
  /** The DMARC policy that the reporting organization saw. */
  policy: string | null
  /** DMARC records, or TLS policies. */
  records: number
  /** Those without a usable count. */
  skipped_records: number
  /** Messages, or TLS sessions. */
  total: number
  passed: number
}

/** The From address of a report's message, if its domain has signed that message. */
export type Signed = { signer: string | null }

/** `established`: signed, by an organization with history for the domain. `new`: signed, without it. */
export const trustLevels = ['established', 'new', 'unauthenticated'] as const
export type Trust = (typeof trustLevels)[number]

/** An organization has history this long after its first report arrived, as with its third daily one. */
export const historyHours = 36

/** `unconfirmed`: a real service that never passed. Only the domain's owner knows whether it is theirs. */
export const senderGroups = ['own', 'unconfirmed', 'forwarded', 'forged'] as const
export type SenderGroup = (typeof senderGroups)[number]

export const recordPurposes = ['dmarc', 'consent', 'tls'] as const

export const refusalCodes = [
  'not_a_report',
  'failure_report',
  'truncated',
  'damaged',
  'incomplete',
  'too_large',
  'future',
  'over_limit',
] as const
/** `reason` follows the name of the file. */
export type Refusal = { code: (typeof refusalCodes)[number]; reason: string }

/** Why a message in the mailbox gave no report, or no authenticated one. The last two may pass. */
export const skipCodes = [...refusalCodes, 'unavailable', 'unverified'] as const
export type SkipCode = (typeof skipCodes)[number]
export type Skip = { code: SkipCode; reason: string }

export const passes = ({ spf, dkim }: Authentication): boolean => spf === 'aligned' || dkim === 'aligned'

export const dateOf = (ms: number): string => isoTime(ms).slice(0, 10)

export const addDays = (date: string, days: number): string => dateOf(Date.parse(date) + days * dayMs)

/** Many periods do not start at midnight, so a report counts for the UTC day that holds its middle. */
export const dayOf = ({ begin_ms, end_ms }: Pick<AggregateReport, 'begin_ms' | 'end_ms'>): string =>
  dateOf((begin_ms + Math.max(begin_ms, end_ms)) / 2)

/** What the API and the command show of each report. */
export const showHead = (report: AggregateReport) => ({
  kind: report.kind,
  domain: report.domain,
  organization: report.organization,
  report_id: report.report_id,
  begins_at: isoTime(report.begin_ms),
  ends_at: isoTime(report.end_ms),
  records: report.records,
  skipped_records: report.skipped_records,
  total: report.total,
  passed: report.passed,
})

export const sumOf = <T>(items: readonly T[], read: (item: T) => number): number =>
  items.reduce((sum, item) => sum + read(item), 0)
