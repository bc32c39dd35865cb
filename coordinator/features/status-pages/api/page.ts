/** The status page as HTML, without scripts. Its links are relative, so it works below any path. */
import { join } from 'node:path'
import { spanText, timeText } from '../../../core/text/dates.ts'
import { zoneText } from '../../../core/text/time-zones.ts'
import { type Html, html, inlineStyle } from '../../../helpers/html.ts'
import type { PublicIncident, PublicMonitor, PublicStatus } from '../contract/public-status.ts'
import { fileNames } from '../core/address.ts'
import type { Status } from '../core/current.ts'
import { daysShown } from '../core/days.ts'
import { incidentsShownMax } from '../core/events.ts'
import { updateStateNames } from '../core/updates.ts'
import { bars, legend } from './bars.ts'
import { affects, headline, incidentTimes, statusNames } from './text.ts'

const { style, policy } = inlineStyle(
  ['status.css', 'bars.css'].map((file) => join(import.meta.dirname, file)),
  "img-src 'self' data:",
  "form-action 'none'",
)
export const pagePolicy = policy

/** Older past incidents are collapsed. */
const unfoldedMax = 5

const documentOf = (title: string, head: Html | null, body: Html): string =>
  html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<link rel="icon" href="data:,">
${head}${style}
${body}
</html>
`.text

export const renderMessage = (title: string, text: string): string =>
  documentOf(title, null, html`<main><h1>${title}</h1><p>${text}</p></main>`)

const iconPaths: Record<Status, string> = {
  operational: 'm6 10.3 2.8 2.8L14 7.5',
  degraded: 'M10 5.5v5.5m0 3.3v.2',
  outage: 'm6.8 6.8 6.4 6.4m0-6.4-6.4 6.4',
  maintenance: 'M10 5.5V10l3 2',
  unknown: 'M7.5 7.8a2.5 2.5 0 1 1 3.7 2.2c-.8.4-1.2.8-1.2 1.5m0 3v.1',
}
const icon = (status: Status) => html`<svg viewBox="0 0 20 20" aria-hidden="true">
<circle cx="10" cy="10" r="10"/><path d="${iconPaths[status]}"/></svg>`

const monitorRow = (monitor: PublicMonitor) => html`<li>
<div class="row"><h3 dir="auto">${monitor.name}</h3>
<p class="state live ${monitor.status}">${icon(monitor.status)}${statusNames[monitor.status]}</p></div>
${bars(monitor)}</li>`

function incidentCard(incident: PublicIncident, timeZone: string): Html {
  const updates = incident.updates.map(
    ({ at, state, text }) => html`<li><p><b>${updateStateNames[state]}</b>
<time class="quiet" datetime="${at}">${timeText(at, timeZone)}</time></p>
<p class="text" dir="auto">${text}</p></li>`,
  )
  const tone = incident.kind === 'outage' ? 'outage' : 'maintenance'
  return html`<article${incident.ended_at === null ? html` class="card open ${tone}"` : null}>
<h3 dir="auto">${incident.title}</h3>
<p class="quiet">${incidentTimes(incident, timeZone)}</p>
${incident.monitors.length > 1 ? html`<p class="quiet">${affects(incident.monitors)}</p>` : null}
${updates.length === 0 ? null : html`<ol class="updates">${updates}</ol>`}</article>`
}

function maintenanceList({ maintenance, time_zone, updated_at }: PublicStatus): Html | null {
  const items = maintenance.map(
    ({ starts_at, ends_at, monitors }) => html`<article>
<h3>${spanText(starts_at, ends_at, time_zone)}${starts_at <= updated_at ? ' (in progress)' : ''}</h3>
<p class="quiet">${affects(monitors)}</p></article>`,
  )
  return items.length === 0 ? null : html`<h2>Planned maintenance</h2><div class="card list">${items}</div>`
}

function history({ incidents, time_zone }: PublicStatus): Html {
  const cards = incidents
    .filter(({ ended_at }) => ended_at !== null)
    .map((one) => incidentCard(one, time_zone))
  const older = cards.slice(unfoldedMax)
  const folded = html`<details class="list"><summary>${older.length} older</summary>${older}</details>`
  const isCut = incidents.length >= incidentsShownMax
  return html`<h2>Past incidents</h2><div class="card list">
${cards.length === 0 ? html`<p class="quiet">None in the last ${daysShown} days.</p>` : null}
${cards.slice(0, unfoldedMax)}
${older.length === 0 ? null : folded}
${isCut ? html`<p class="quiet">Only the latest ${incidentsShownMax} are listed.</p>` : null}</div>`
}

export function renderPage(page: PublicStatus): string {
  const { title, operator, status, monitors, time_zone, updated_at } = page
  const open = page.incidents.filter(({ ended_at }) => ended_at === null)
  const feed = html`<link rel="alternate" type="application/atom+xml" href="${fileNames.feed}">`
  const logo = operator.logo_url && html`<img src="${fileNames.logo}" alt="">`
  const asOf = html`<p class="quiet">As of ${timeText(updated_at, time_zone)} (${zoneText(time_zone)})</p>`
  const body = html`<header><h1 dir="auto">${title}</h1>
<p class="brand">${logo}<span dir="auto">${operator.name}</span></p></header>
<main>
<div class="banners">
<div class="banner live ${status}">${icon(status)}<div><h2>${headline(page)}</h2>${asOf}</div></div>
<div class="banner expired unknown">${icon('unknown')}<div><h2>The current status is unknown</h2>
<p class="quiet">This page is out of date. Reload it.</p></div></div>
</div>
${open.map((incident) => incidentCard(incident, time_zone))}
<h2>Services</h2>
<ul class="card list">${monitors.map(monitorRow)}</ul>
${legend(monitors)}
${maintenanceList(page)}
${history(page)}
</main>
<footer><p>Times are in ${zoneText(time_zone)}. An outage is shown at its longest: from the last successful
check before it until the service worked again. Time in which all checks failed lowers uptime, even if no
outage was confirmed.</p>
<p><a href="${fileNames.feed}">Atom feed</a> <a href="${fileNames.json}">JSON</a>
<a href="${fileNames.badge}">Badge</a></p></footer>`
  return documentOf(`${title}: status`, feed, body)
}
