/** The Atom feed (RFC 4287). Each event is an entry, because feed readers announce only new entries. */
import { hash } from 'node:crypto'
import { spanText } from '../../../core/text/dates.ts'
import { zoneText } from '../../../core/text/time-zones.ts'
import { html } from '../../../helpers/html.ts'
import type { PublicIncident, PublicStatus } from '../contract/public-status.ts'
import { fileNames } from '../core/address.ts'
import { updateStateNames } from '../core/updates.ts'
import { affects, fitForXml, incidentTimes } from './text.ts'

export const entriesMax = 50

/** `key` stays the same when the wording changes. */
type Entry = { key: string; at: string; title: string; text: string }

function entriesOf(incident: PublicIncident, timeZone: string): Entry[] {
  const { kind, title, started_at, ended_at } = incident
  const written = incident.updates.map(({ at, state, text }) => ({
    key: `update ${at}`,
    at,
    title: `${title} (${updateStateNames[state]})`,
    text,
  }))
  if (kind === 'notice') return written
  const text = `${incidentTimes(incident, timeZone)}, ${zoneText(timeZone)}. ${affects(incident.monitors)}`
  const start = { key: `start ${started_at}`, at: started_at, title, text }
  if (ended_at === null) return [...written, start]
  const endTitle = `${title} (${incident.closed ? 'Closed' : 'Ended'})`
  return [...written, { key: `end ${started_at}`, at: ended_at, title: endTitle, text }, start]
}

export function renderFeed(page: PublicStatus): string {
  const { title, url, time_zone } = page
  const planned = page.maintenance.map(({ starts_at, ends_at, announced_at, monitors }) => ({
    key: `maintenance ${starts_at} ${ends_at} ${announced_at}`,
    at: announced_at,
    title: 'Planned maintenance',
    text: `${spanText(starts_at, ends_at, time_zone)}, ${zoneText(time_zone)}. ${affects(monitors)}`,
  }))
  const entries = [...page.incidents.flatMap((incident) => entriesOf(incident, time_zone)), ...planned]
    .toSorted((a, b) => Date.parse(b.at) - Date.parse(a.at))
    .slice(0, entriesMax)
  const entry = (one: Entry) => html`<entry>
<id>${url}#${hash('sha256', one.key).slice(0, 16)}</id>
<title>${one.title}</title>
<updated>${one.at}</updated>
<link href="${url}"/>
<content type="text">${one.text}</content>
</entry>
`
  return fitForXml(
    html`<?xml version="1.0" encoding="utf-8"?>
<feed xmlns="http://www.w3.org/2005/Atom">
<id>${url}</id>
<title>${title}</title>
<updated>${entries[0]?.at ?? page.updated_at}</updated>
<author><name>${page.operator.name ?? title}</name></author>
<link href="${url}"/>
<link rel="self" href="${url}${fileNames.feed}"/>
${entries.map(entry)}</feed>
`.text,
  )
}
