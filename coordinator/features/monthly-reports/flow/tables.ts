/** The building blocks of a report's page. */
import { type Html, html } from '../../../helpers/html.ts'
import { lengthText } from '../core/text.ts'

type Cell = string | Html
/** A heading that starts with `>` marks a numeric column. */
export function table(headings: readonly string[], rows: readonly Cell[][]): Html {
  const named = (n: number) => headings[n]?.replace('>', '') ?? ''
  const align = (n: number) => (headings[n]?.startsWith('>') ? 'figure' : 'text')
  const row = ([first = '', ...rest]: Cell[]) =>
    html`<tr><th scope="row">${first}</th>${rest.map(
      (cell, n) => html`<td class="${align(n + 1)}" data-label="${named(n + 1)}">${cell}</td>`,
    )}</tr>\n`
  return html`<table>
<thead><tr>${headings.map((_, n) => html`<th scope="col" class="${align(n)}">${named(n)}</th>`)}</tr></thead>
<tbody>${rows.map(row)}</tbody>
</table>`
}

export const section = (title: string, ...parts: (Html | null)[]) =>
  html`<section><h2>${title}</h2>${parts}</section>`
export const remark = (text: string) => html`<p class="quiet">${text}</p>`
export const withNote = (text: string, note: string) =>
  html`<bdi>${text}</bdi><small dir="auto">${note}</small>`
export const lengthOrDash = (lengthS: number | null) => (lengthS ? lengthText(lengthS) : '–')
