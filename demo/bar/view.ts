/** The demo bar as HTML, in parts that the browser replaces when they change. */
import { type Html, html } from '../../coordinator/helpers/html.ts'
import { type Drill, drillWaitS } from './drill.ts'
import { type FaultName, faults, type Switches } from './faults.ts'
import type { Incident, Message } from './phone.ts'

export type BarParts = { is_preparing: boolean; buttons: string; note: string; phone: string }

const entries = Object.entries(faults) as [FaultName, (typeof faults)[FaultName]][]

/** For the end of the dashboard's `head`, and the start of its `body`. */
export const barHead =
  '<link rel="stylesheet" href="/demo/bar.css"><script type="module" src="/demo/bar.js"></script>'
export const barFrame = html`<aside id="demo" aria-label="Demo">
  <p><strong>Demo:</strong> sample data before its first start, real mail since.
    <span id="demo-note" aria-live="polite"></span></p>
  <div id="demo-buttons"></div>
  <p id="demo-error" class="action-error" role="alert"></p>
  <ol id="demo-phone" aria-label="The latest text messages" aria-live="polite" tabindex="0"></ol>
</aside>`.text

const empty = { is_preparing: false, buttons: '', phone: '' }

export const signedOut: BarParts = { ...empty, note: "To break things, sign in with the operator's key." }
export const preparing: BarParts = { ...empty, is_preparing: true, note: 'Adding the sample data …' }

type Shown = {
  switches: Switches
  lastPressed: FaultName | undefined
  messages: readonly Message[]
  monitorId: string
  running: Drill | undefined
}

const drillNote = html`<strong>Drill:</strong> Wait for the second SMS. Then open its link, and acknowledge.`

/** Only one button is explained, which keeps the bar small: the fault that was pressed last, or the drill. */
export function barParts({ switches, lastPressed, messages, monitorId, running }: Shown): BarParts {
  const usable = entries.filter(([name]) => switches[name] !== undefined)
  const isBroken = (name: FaultName) => switches[name]?.isBroken() === true
  const buttons = usable.map(([name, { subject, breaks, repairs }]) => {
    const [action, label, look] = isBroken(name)
      ? ['repair', repairs, 'button-primary']
      : ['break', breaks, '']
    return html`<button type="button" class="button ${look}" id="demo-${name}"
      data-post="/demo/faults/${name}/${action}">${label} <small>${subject}</small></button>`
  })
  const explained = lastPressed !== undefined && isBroken(lastPressed) ? faults[lastPressed] : null
  const faultNote = explained && html`<strong>${explained.subject}:</strong> ${explained.effect}`
  return {
    is_preparing: false,
    buttons: html`${buttons}${drillButton(monitorId, running)}`.text,
    note: (faultNote ?? (running && drillNote))?.text ?? '',
    phone: html`${messages.map((message, at) => messageView(message, at + 1, messages.length))}`.text,
  }
}

function drillButton(monitor_id: string, running: Drill | undefined): Html {
  if (running !== undefined)
    return html`<a class="button button-primary" id="demo-drill" href="#/drills/${running.id}">
      Show the drill <small>running</small></a>`
  const body = JSON.stringify({ monitor_id, max_wait_s: drillWaitS })
  return html`<button type="button" class="button" id="demo-drill" data-post="/v1/drills" data-body="${body}"
    data-opens="#/drills/">Run a drill <small>breaks nothing</small></button>`
}

const messageView = (
  { id, to, text, incident, link }: Message,
  place: number,
  count: number,
): Html => html`<li>
  <p class="demo-to">
    <span>SMS to <strong>${to}</strong>${count > 1 ? ` · ${place} of ${count}` : null}</span>
    ${link === undefined ? null : linkView(id, link)}
    ${incident === undefined ? null : actionsView(id, incident)}</p>
  <p>${text}</p>
</li>`

const linkView = (messageId: string, link: string): Html =>
  html`<a class="button" id="demo-${messageId}" href="${link}" target="_blank">Open its link</a>`

function actionsView(messageId: string, { id, acknowledged_at }: Incident): Html {
  const acknowledge = html`<button type="button" class="button" id="demo-${messageId}"
    data-post="/v1/incidents/${id}/acknowledge">Acknowledge</button>`
  return html`<a href="#/incidents/${id}" aria-label="Open the incident">Open</a>
    ${acknowledged_at === null ? acknowledge : html`<span>Acknowledged</span>`}`
}
