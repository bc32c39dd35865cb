/** The summaries of `mailscout dmarc` for a terminal. */
import { printable } from '../../common/printable.ts'
import { inUnicode } from '../../coordinator/core/text/international-domains.ts'
import { amount, several } from '../../coordinator/core/text/numbers.ts'
import type { ReportSummary } from '../../coordinator/features/aggregate-reports/contract/summary.ts'
import { senderGroups } from '../../coordinator/features/aggregate-reports/core/report.ts'
import {
  groupTexts,
  rejectionText,
  shareText,
} from '../../coordinator/features/aggregate-reports/core/text.ts'
import { periodText } from '../../coordinator/features/monthly-reports/core/text.ts'
import type { Result } from './summarize.ts'

type Sender = ReportSummary['senders'][number]

/** Each line is indented by its own leading spaces, also where it wraps. */
function wrap(line: string, width: number): string {
  const indent = /^ */.exec(line)?.[0] ?? ''
  if (line.length <= width) return line
  const parts = line
    .trim()
    .match(new RegExp(`\\S.{0,${Math.max(20, width - indent.length - 1)}}(?= |$)|\\S+`, 'g'))
  return (parts ?? []).map((part) => indent + part).join('\n')
}

export function summaryText({ domains, files }: Result, width: number): string {
  const count = (status: string) => files.filter((file) => file.status === status).length
  const total =
    `${several(count('read'), 'report')} read, ${several(count('duplicate'), 'duplicate')}, ` +
    `${several(count('refused'), 'file')} refused.`
  return [...domains.flatMap((summary) => domainLines(summary, width)), total].join('\n')
}

function domainLines(summary: ReportSummary, width: number): string[] {
  const { domain, reports, policy, messages, passed } = summary
  const { finding, advice } = rejectionText(summary)
  const head = `${inUnicode(domain)}: ${periodText(summary)}, ${several(reports, 'report')}`
  const verdict = `${shareText(passed, messages)} of ${several(messages, 'message')} passed DMARC.`
  return [
    policy === null ? head : `${head}, p=${policy}`,
    ...(messages === 0 ? [] : [verdict, `${finding} ${advice}`].map((line) => wrap(`  ${line}`, width))),
    ...senderLines(summary.senders, width),
    ...tlsLines(summary).map((line) => wrap(line, width)),
    '',
  ]
}

function senderLines(senders: readonly Sender[], width: number): string[] {
  const nameOf = ({ name }: Sender) => `    ${name ?? 'Other senders'}`
  const nameWidth = Math.max(24, ...senders.map((sender) => nameOf(sender).length))
  const row = (name: string, ...cells: string[]) =>
    name.padEnd(nameWidth) + cells.map((cell) => cell.padStart(10)).join('')
  return senderGroups.flatMap((group) => {
    const own = senders.filter((sender) => sender.group === group)
    if (own.length === 0) return []
    return [
      '',
      row(`  ${groupTexts[group].title}`, 'messages', 'failed', 'SPF', 'DKIM'),
      ...own.flatMap((sender) => {
        const { messages, failed, spf_passed, dkim_passed, problems } = sender
        const shares = [spf_passed, dkim_passed].map((part) => shareText(part, messages))
        return [
          row(nameOf(sender), amount(messages), amount(failed), ...shares),
          ...problems.map((one) =>
            wrap(`      ${several(one.messages, 'message')}: ${one.detail} ${one.fix}`, width),
          ),
        ]
      }),
    ]
  })
}

function tlsLines({ tls: { sessions, failed, failures } }: ReportSummary): string[] {
  if (sessions === 0) return []
  return [
    '',
    `  TLS: ${failed === 0 ? 'none' : amount(failed)} of ${several(sessions, 'session')} failed.`,
    ...failures.map(({ sessions, detail, reported, fix }) => {
      const quote = reported === null ? '' : ` Reported as "${reported}".`
      return `    ${several(sessions, 'session')}: ${detail}${quote} ${fix}`
    }),
  ]
}

export const problemLines = ({ files, unnamed_addresses }: Result): string[] => [
  ...files.flatMap(({ name, reason, skipped_records }) => {
    if (reason !== undefined) return `${printable(name)} ${reason}`
    return skipped_records
      ? `${printable(name)} has ${several(skipped_records, 'record')} without a count`
      : []
  }),
  ...(unnamed_addresses === 0
    ? []
    : [`DNS gave no answer in time for ${amount(unnamed_addresses)} of the addresses`]),
]
