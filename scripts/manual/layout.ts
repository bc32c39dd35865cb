/** The frame around a page of the manual: the search, the contents, and the page's own headings. */
import { posix } from 'node:path'
import { html } from '../../coordinator/helpers/html.ts'
import { version } from '../../coordinator/helpers/version.ts'
import { indexPage, type Listed, type Part } from './contents.ts'
import { asHtml, type Rendered } from './render.ts'

/** Every link is relative, because a reverse proxy may serve Mailscout below a path. */
export function layOut({ path, title, body, sections }: Rendered, parts: readonly Part[]): string {
  const to = (target: string) => posix.relative(`/manual/${posix.dirname(path)}`, `/manual/${asHtml(target)}`)
  const entry = (page: Listed) => html`<li>
<a href="${to(page.path)}" aria-current="${page.path === path ? 'page' : 'false'}">${page.title}</a></li>`
  const contents = parts.map(
    (part) => html`<details ${part.pages.some((page) => page.path === path) ? 'open' : null}>
<summary>${part.title}</summary>
<ul>${part.pages.map(entry)}</ul>
</details>`,
  )
  const headings = sections
    .filter(({ level }) => level === 2 || level === 3)
    .map((one) => html`<li class="level-${one.level}"><a href="#${one.id}">${one.title}</a></li>`)
  const onThisPage = html`<nav class="headings" aria-label="On this page">
<strong>On this page</strong><ul>${headings}</ul></nav>`
  const start = html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="robots" content="noindex">
<title>${title}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="${to('manual.css')}">
<script src="${to('manual.js')}"></script>
<a class="skip" href="#manual-page">Skip to content</a>
<header class="side">
<div class="side-head"><a class="name" href="${to(indexPage)}">Mailscout manual</a>
<a class="to-contents" href="${to(indexPage)}">Contents</a>
<a href="${to('..')}/">Dashboard</a></div>
<input type="search" id="manual-search" aria-label="Search the manual" placeholder="Search the manual"
  autocomplete="off" maxlength="200">
<nav aria-label="Contents">${contents}<p class="quiet small">Version ${version}</p></nav>
</header>
<main id="manual-matches" hidden><h1>Search</h1><p class="quiet" role="status"></p><ol></ol></main>
<main id="manual-page">`
  const end = html`</main>
${headings.length > 1 ? onThisPage : null}
</html>
`
  return start.text + body + end.text
}
