/** The demo bar as HTML, in parts that the browser replaces when they change. */
import { type Html, html } from '../../coordinator/html.ts'
import { type FaultName, faults, type Switches } from './faults.ts'
import type { Incident, Message } from './phone.ts'

export type BarParts = { is_preparing: boolean; buttons: string; effects: string; phone: string }

const entries = Object.entries(faults) as [FaultName, (typeof faults)[FaultName]][]

/** For the end of the dashboard's `head`, and the start of its `body`. */
export const barHead =
  '<link rel="stylesheet" href="/demo/bar.css"><script type="module" src="/demo/bar.js"></script>'
export const barFrame = html`<aside id="demo" aria-label="Demo">
  <p><strong>This is the demo.</strong> The history before its first start is sample data. What happens now is
    real mail through real probes.</p>
  <div id="demo-buttons"></div>
  <ul id="demo-effects" aria-live="polite"></ul>
  <ol id="demo-phone" aria-label="Text messages to the night shift" aria-live="polite"></ol>
</aside>`.text

const note = (sentence: string): string => html`<p class="quiet">${sentence}</p>`.text
const empty = { is_preparing: false, effects: '', phone: '' }

export const signedOut: BarParts = {
  ...empty,
  buttons: note("To break things, sign in with the operator's key."),
}
export const preparing: BarParts = { ...empty, is_preparing: true, buttons: note('Adding the sample data …') }

export function barParts(switches: Switches, messages: readonly Message[]): BarParts {
  const usable = entries.filter(([name]) => switches[name] !== undefined)
  const isBroken = (name: FaultName) => switches[name]?.isBroken() === true
  const buttons = usable.map(([name, { domain, breaks, repairs }]) => {
    const [action, label, look] = isBroken(name)
      ? ['repair', repairs, 'button-primary']
      : ['break', breaks, '']
    return html`<button type="button" class="button ${look}" id="demo-${name}"
      data-post="/demo/faults/${name}/${action}">${label} <small>${domain}</small></button>`
  })
  const effects = usable
    .filter(([name]) => isBroken(name))
    .map(([, { domain, effect }]) => html`<li><strong>${domain}:</strong> ${effect}</li>`)
  return {
    is_preparing: false,
    buttons: html`${buttons}`.text,
    effects: html`${effects}`.text,
    phone: html`${messages.map(messageView)}`.text,
  }
}

const messageView = ({ text, incident }: Message): Html => html`<li>
  <p class="demo-sms"><small>SMS to the night shift</small> ${text}</p>
  ${incident === null || incident.resolved_at !== null ? null : openView(incident)}
</li>`

function openView({ id, diagnosis, acknowledged_at }: Incident): Html {
  const acknowledge = html`<button type="button" class="button" id="demo-${id}"
    data-post="/v1/incidents/${id}/acknowledge">Acknowledge</button>`
  return html`<div>
    ${diagnosis && html`<p><strong>Diagnosis:</strong> ${diagnosis.reason}. ${diagnosis.advice}</p>`}
    <p class="demo-actions">${acknowledged_at === null ? acknowledge : html`<span>Acknowledged.</span>`}
      <a href="#/incidents/${id}">Open the incident</a></p>
  </div>`
}
