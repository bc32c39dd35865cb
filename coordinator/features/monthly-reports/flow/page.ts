/** A report as one HTML file, for screen and print. It loads nothing, so it can be saved or attached. */
import { join } from 'node:path'
import { kindName } from '../../../core/monitors/mail-system.ts'
import { timeText } from '../../../core/text/dates.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { amount, measured, several } from '../../../core/text/numbers.ts'
import { lossPercent } from '../../../core/text/uptime.ts'
import { type Html, html, inlineStyle } from '../../../helpers/html.ts'
import type { Branding } from '../../../store/settings/branding.ts'
import type { MonthlyReport } from '../contract/monthly-reports.ts'
import {
  correctionsText,
  doubtText,
  excludedText,
  excludedTimes,
  lengthText,
  lossText,
  periodText,
  targetText,
  uptimeText,
} from '../core/text.ts'
import { chart } from './chart.ts'
import { correctionsSection } from './corrections.ts'
import { incidentsSection } from './incidents-section.ts'
import { lengthOrDash, remark, section, table, withNote } from './tables.ts'

const { style, policy } = inlineStyle(join(import.meta.dirname, 'report.css'), 'img-src data:')
export const pageHeaders = { 'content-type': 'text/html; charset=utf-8', 'content-security-policy': policy }

export const titleOf = (report: MonthlyReport): string =>
  `Mail service report: ${report.customer_name}, ${periodText(report)}`

export function renderMonthlyReport(report: MonthlyReport, { name, logo }: Branding): string {
  const { customer_name, complete, to, created_at, time_zone } = report
  return html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${titleOf(report)}</title>
<link rel="icon" href="data:,">
${style}
<main>
<header>
<div><p class="quiet">Mail service report</p><h1 dir="auto">${customer_name}</h1>
<p class="period">${periodText(report)}${complete ? null : `, until ${timeText(to, time_zone)}`}</p>
</div>
<p class="brand">${logo && html`<img src="${logo}" alt="">`}
${name && html`<span dir="auto">${name}</span>`}</p>
</header>
${summary(report)}
${mailSystems(report)}
${monitors(report)}
${durations('Delivery time', report.delivery, 'How long a test message took to arrive or return.')}
${durations('Server response time', report.response, 'How long a check of SMTP, IMAP or POP3 took.')}
${incidentsSection(report)}
${correctionsSection(report)}
${maintenance(report)}
${excluded(report)}
${reportedDomains(report)}
${warnings(report)}
<footer>
<p>Uptime is the share of the observed time in which a monitor was up. An outage starts and ends between two
tests: it is counted at its longest, from the last passed test until mail moved again. Time in which
every test failed counts even if no outage was confirmed. Uptime is rounded down.
${report.monitors.length > 1 ? 'Outages of several monitors that overlap count as one.' : null}</p>
<p>Times are in ${time_zone}. Created on ${timeText(created_at, time_zone)}.</p>
</footer>
</main>
</html>
`.text
}

const figure = (term: string, value: string) => html`<div><dt>${term}</dt><dd>${value}</dd></div>`

function summary(report: MonthlyReport): Html {
  const { uptime, target_met, merged_outages, merged_down_s, delivery, response, monitors } = report
  const target = targetText(report)
  const doubt = doubtText(report)
  const loss = lossText(report)
  const corrected = correctionsText(report)
  const leftOut = excludedText(report)
  const missed = monitors.filter((monitor) => monitor.target_met === false).length
  const ofAll = `${amount(missed)} of ${several(monitors.length, 'monitor')}`
  const tone = target_met === null ? '' : target_met ? 'good' : 'bad'
  const [what, { p50_ms }] = delivery.p50_ms === null ? ['response', response] : ['delivery', delivery]
  return html`<section class="summary" aria-label="Summary">
<div><p class="quiet">${monitors.length > 1 ? 'Average uptime' : 'Uptime'}</p>
<p class="uptime">${uptimeText(uptime)}</p>
${target && html`<p class="target ${tone}">${target}</p>`}</div>
<dl>
${figure('Outages', amount(merged_outages))}
${merged_down_s === 0 ? figure('Downtime', 'None') : figure('Downtime, at most', lengthText(merged_down_s))}
${figure(`Median ${what} time`, measured(p50_ms))}
</dl>
${missed > 0 && monitors.length > 1 ? html`<p class="note">${ofAll} missed the target.</p>` : null}
${loss && html`<p class="note">${loss}</p>`}
${doubt && html`<p class="note">${doubt}</p>`}
${corrected && html`<p class="note">${corrected}</p>`}
${leftOut && html`<p class="note quiet">${leftOut}</p>`}
</section>`
}

/** Left out if it would only repeat the summary. */
function mailSystems({ mail_systems, monitors }: MonthlyReport): Html | null {
  if (mail_systems.every((system) => system.monitors === monitors.length)) return null
  const rows = mail_systems.map(({ name, monitors: count, merged_outages, merged_down_s }) => [
    withNote(name, several(count, 'monitor')),
    amount(merged_outages),
    lengthOrDash(merged_down_s),
  ])
  // Without them, the rows would fall short of the summary.
  const others = monitors
    .filter(({ mail_system_id, down_s }) => mail_system_id === null && down_s > 0)
    .map(({ name, outages, down_s }) => [
      withNote(name, 'in no mail system'),
      amount(outages),
      lengthText(down_s),
    ])
  return section('Mail systems', table(['Mail system', '>Outages', '>Downtime'], [...rows, ...others]))
}

function domainsOf({
  domain,
  earlier_domains,
}: Pick<MonthlyReport['monitors'][number], 'domain' | 'earlier_domains'>) {
  const earlier =
    earlier_domains.length === 0 ? '' : ` (earlier ${earlier_domains.map(inUnicode).join(', ')})`
  return domain === null ? '' : `, ${inUnicode(domain)}${earlier}`
}

function monitors(report: MonthlyReport): Html {
  const rows = report.monitors.map(({ name, kind, deleted, uptime, target_met, ...one }) => [
    withNote(name, `${kindName(kind)}${domainsOf(one)}${deleted ? ', since deleted' : ''}`),
    target_met === false
      ? html`<span class="bad">${uptimeText(uptime)}<small>below target</small></span>`
      : uptimeText(uptime),
    one.loss_rate === null ? '–' : lossPercent(one.loss_rate),
    amount(one.outages),
    lengthOrDash(one.down_s),
    measured(one.p50_ms),
    measured(one.p95_ms),
  ])
  const headings = [
    'Monitor',
    '>Uptime',
    '>Lost mail',
    '>Outages',
    '>Downtime',
    '>Median',
    '>95th percentile',
  ]
  return section('Monitors', rows.length === 0 ? remark('None in this period.') : table(headings, rows))
}

function durations(title: string, series: MonthlyReport['delivery'], meaning: string): Html | null {
  const { tests, failed, p50_ms, p95_ms } = series
  if (p50_ms === null) return null
  return html`<section class="whole"><h2>${title}</h2>
${remark(`${meaning} Of ${several(tests, 'test')}, ${failed === 0 ? 'none' : amount(failed)} failed.`)}
<ul class="legend"><li class="p50">Median: ${measured(p50_ms)}</li>
<li class="p95">95th percentile: ${measured(p95_ms)}</li></ul>
${chart(series, title)}</section>`
}

function maintenance({ maintenance, time_zone }: MonthlyReport): Html | null {
  if (maintenance.length === 0) return null
  const rows = maintenance.map(({ name, monitors, from, to }) => [
    withNote(name, monitors === null ? 'all monitors' : several(monitors, 'monitor')),
    html`<time>${timeText(from, time_zone)}</time>`,
    lengthText((Date.parse(to) - Date.parse(from)) / 1000),
  ])
  return section('Maintenance', table(['Window', 'Started', '>Duration'], rows))
}

function excluded(report: MonthlyReport): Html | null {
  const rows = excludedTimes(report).map(([reason, meaning, s]) => [withNote(reason, meaning), lengthText(s)])
  if (rows.length === 0) return null
  const sum = report.monitors.length > 1 ? ' It is added up over all monitors.' : ''
  return section(
    'Excluded time',
    remark(`This time counts as neither up nor down.${sum}`),
    table(['Reason', '>Time'], rows),
  )
}

function reportedDomains({
  reported_domains: domains,
  reported_domains_total: total,
}: MonthlyReport): Html | null {
  if (domains.length === 0) return null
  const rows = domains.map(({ domain, own_messages, own_failed, other_failed, tls_sessions, tls_failed }) => [
    inUnicode(domain),
    amount(own_messages),
    amount(own_failed),
    amount(other_failed),
    tls_sessions === 0 ? '–' : `${amount(tls_failed)} of ${amount(tls_sessions)}`,
  ])
  return section(
    'What other providers report',
    remark('From their DMARC and TLS reports. Other mail is forwarded, forged, or from unconfirmed senders.'),
    table(['Domain', '>Own mail', '>Own mail failed', '>Other mail failed', '>TLS sessions failed'], rows),
    total > domains.length
      ? remark(`These are the busiest ${domains.length} of ${amount(total)} domains.`)
      : null,
  )
}

function warnings({ findings, time_zone }: MonthlyReport): Html {
  const rows = findings.map(({ monitor_name, text, since }) => [
    withNote(monitor_name, text),
    html`<time>${timeText(since, time_zone)}</time>`,
  ])
  return section(
    'Open warnings',
    rows.length === 0
      ? remark('None when this report was created.')
      : table(['Monitor and warning', '>Since'], rows),
  )
}
