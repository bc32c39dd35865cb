/** The deliverability checks of a domain, as `mailscout check` reports and prints them. Pure. */
import { checkTitles } from '../../common/deliverability/checks.ts'
import { gapsOf, lackingText } from '../../common/deliverability/gaps.ts'
import { problemOf } from '../../common/deliverability/problems.ts'
import type { CheckResult, DomainCheckResults } from '../../common/wire/deliverability.ts'

export type DomainCheckOutput = ReturnType<typeof describe>
export type DeliverabilityOutput = { checks: DomainCheckOutput[]; records: DomainCheckResults['records'] }

export const reportDeliverability = ({ results, records }: DomainCheckResults): DeliverabilityOutput => ({
  checks: results.map(describe),
  records: records.filter(({ values }) => values.length > 0),
})

function describe({ check, subject, status, code, detail }: CheckResult) {
  const { severity, impact, fix } = problemOf(code) ?? {}
  // A single run cannot know whether a missing record was ever there.
  const isAdvice = status === 'absent' || (status !== 'unknown' && severity === 'advice')
  return { check, subject, status: isAdvice ? ('advice' as const) : status, code, detail, impact, fix }
}

/** The summary for the first line of output, or undefined if no check failed. */
export function deliverabilityProblem({ checks }: DeliverabilityOutput): string | undefined {
  const [first, ...others] = checks.filter(({ status }) => status === 'bad')
  if (first === undefined) return undefined
  const titles = [...new Set(others.map(({ check }) => checkTitles[check]))]
  return titles.length === 0 ? first.detail : `${first.detail} Also: ${titles.join(', ')}.`
}

/** What the first line adds so that OK is not read as more than it is. Empty if nothing. */
export function deliverabilityGaps({ checks }: DeliverabilityOutput): string[] {
  const working = checks.map((one) => (one.code === 'partly_ignored' ? { ...one, status: 'good' } : one))
  const { lacking, not_checked } = gapsOf(working, ['dkim'])
  const titles = not_checked.map((name) =>
    checks.some(({ check }) => check === name) ? checkTitles[name] : 'DKIM key (no selector given)',
  )
  return [
    ...(lacking.length > 0 ? [`${lackingText(lacking)}.`] : []),
    ...(titles.length > 0 ? [`${titles.length} not checked: ${titles.join(', ')}.`] : []),
  ]
}

const labels = { good: 'OK', bad: 'WARNING', advice: 'advice', unknown: 'unknown' }

/** Each has a title, a status and a text. */
export const deliverabilityRows = ({ checks }: DeliverabilityOutput): string[][] =>
  checks.flatMap(({ check, status, detail, impact, fix }) => [
    [checkTitles[check], labels[status], detail],
    ...(impact === undefined
      ? []
      : [
          ['', '', impact],
          ['', '', `Fix: ${fix}`],
        ]),
  ])

export function deliverabilityLines(report: DeliverabilityOutput): string[] {
  // All checks have the same detail if, say, the domain does not exist. Advice on each would only distract.
  const details = new Set(report.checks.map(({ detail }) => detail))
  const rows = deliverabilityRows(report).map(
    ([title = '', status = '', text]) => title.padEnd(13) + status.padEnd(9) + text,
  )
  return ['Deliverability', ...(details.size === 1 ? [...details] : rows).map((row) => `  ${row}`)]
}
