/** The monthly e-mail: the main figures as text, with the page and the table attached. */
import { domainOf } from '../../../../common/mail/headers.ts'
import { automaticHeaders, literal } from '../../../channels/email/render.ts'
import { amount } from '../../../core/text/numbers.ts'
import type { Branding } from '../../../store/settings/branding.ts'
import type { MonthlyReport } from '../contract/monthly-reports.ts'
import {
  correctionsText,
  doubtText,
  downtimeText,
  excludedText,
  lossText,
  periodName,
  targetText,
  uptimeText,
} from '../core/text.ts'
import { csvType, reportCsv } from './csv.ts'
import { pageHeaders, renderMonthlyReport, titleOf } from './page.ts'

export function reportMail(
  report: MonthlyReport,
  branding: Branding,
  from: string,
  recipients: readonly string[],
) {
  const name = `report-${periodName(report)}`
  const target = targetText(report)
  const lines = [
    titleOf(report),
    '',
    `Uptime: ${uptimeText(report.uptime)}`,
    target,
    `Outages: ${amount(report.merged_outages)}`,
    `Downtime: ${downtimeText(report.merged_down_s).toLowerCase()}`,
    `Open warnings: ${amount(report.findings.length)}`,
    lossText(report),
    doubtText(report),
    excludedText(report),
    correctionsText(report),
    '',
    `The full report is attached. Open ${name}.html in a browser to read it, print it or save it as a PDF.`,
    branding.name && `\n${branding.name}`,
  ]
  return {
    from: { name: literal(branding.name ?? 'Mailscout'), address: from },
    to: recipients.map((address) => ({ name: '', address })),
    subject: literal(titleOf(report)),
    text: `${lines.filter((line) => line !== null).join('\n')}\n`,
    messageId: `<${name}.${report.customer_id}@${domainOf(from)}>`,
    headers: automaticHeaders,
    attachments: [
      {
        filename: `${name}.html`,
        contentType: pageHeaders['content-type'],
        content: renderMonthlyReport(report, branding),
      },
      { filename: `${name}.csv`, contentType: csvType, content: reportCsv(report, 'monitors') },
    ],
  }
}
