/** Renders the alert page as a single HTML response, without scripts or external resources. */
import { join } from 'node:path'
import { anchorOfKeyword, type Keyword } from '../../../core/notifications/keywords.ts'
import { type Html, html, inlineStyle } from '../../../helpers/html.ts'
import { codeTerm, type Screen } from './text.ts'

const { style, policy } = inlineStyle(
  join(import.meta.dirname, 'phone.css'),
  'img-src data:',
  "form-action 'self'",
)
export const phoneHeaders: Record<string, string> = {
  'content-type': 'text/html; charset=utf-8',
  'content-security-policy': policy,
  'cache-control': 'no-store',
  'x-robots-tag': 'noindex, nofollow',
}

const page = (title: string, tone: Screen['tone'], body: Html): string =>
  html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="format-detection" content="telephone=no">
<meta name="robots" content="noindex, nofollow">
<title>${title}</title>
<link rel="icon" href="data:,">
${style}
<main class="${tone}">${body}</main>
</html>
`.text

const haveForm = (note: string, codes: readonly string[] = []) => html`<form method="post">
${codes.length === 0 ? null : html`<input type="hidden" name="codes" value="${codes.join(' ')}">`}
<button class="first" name="answer" value="have">Acknowledge${codes.length > 1 ? ' all' : ''}</button>
<p class="note">${note}</p>
</form>`

const nextForm = ({ call, note }: NonNullable<Screen['next']>) => html`<form method="post">
<input type="hidden" name="step" value="${call.step}">
<input type="hidden" name="round" value="${call.round}">
<button name="answer" value="next">Alert the next person</button>
<p class="note">${note}</p>
</form>`

const detail = ([term, lines]: Screen['details'][number]) =>
  html`<dt>${term}</dt>${lines.map((line) =>
    term === codeTerm ? html`<dd class="code">${line}</dd>` : html`<dd dir="auto">${line}</dd>`,
  )}`

/** Relative, because a reverse proxy may serve the dashboard below a path. */
const incidentLink = (id: string) =>
  html`<p class="more"><a href="../#/incidents/${id}">Sign in to see the details</a></p>`

const helpLink = (keyword: Keyword) => html`<p class="more">
<a href="../manual/docs/alerts/messages.html#${anchorOfKeyword(keyword)}">
What to do about this message</a></p>`

const confirmForm = (answer: string) => html`<form method="post">
<button class="first" name="answer" value="${answer}">Confirm that it arrived</button>
</form>`

export function renderScreen(screen: Screen, ladders: readonly Html[] = []): string {
  const { tone, mark, name, settled, facts, have, codes, next, nobody, details, incident_id } = screen
  const body = html`
<p class="mark">${mark}</p>
<h1 dir="auto">${name}</h1>
${settled && html`<p class="settled">${settled}</p>`}
${facts.map((fact) => html`<p dir="auto">${fact}</p>`)}
${have && haveForm(have, codes)}
${screen.asksForArrival ? confirmForm('have') : null}
${next && nextForm(next)}
${nobody && html`<p class="note">${nobody}</p>`}
${(screen.more ?? []).map((text) => html`<p class="account" dir="auto">${text}</p>`)}
<dl>${details.map(detail)}</dl>
${ladders}
${incident_id ? incidentLink(incident_id) : null}
${helpLink(mark === 'TEST OVER' ? 'TEST' : mark)}`
  return page(`${mark} ${name}`, tone, body)
}

/** The error page for invalid links and rejected requests. */
export const renderNotice = (title: string, text: string): string =>
  page(title, 'idle', html`<h1>${title}</h1><p>${text}</p>`)

export function renderTest(isConfirmed: boolean): string {
  const body = html`
<h1>This was a test</h1>
<p>Nothing is wrong. If e-mail stops working, this phone gets an alert with a link like this one.</p>
${isConfirmed ? html`<p class="settled">The arrival of the SMS is confirmed.</p>` : confirmForm('arrived')}`
  return page('Test SMS', 'idle', body)
}
