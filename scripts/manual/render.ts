/** One page of the manual as HTML, and its sections for the contents and the search. */
import { posix } from 'node:path'
import { Marked } from 'marked'
import { gfmHeadingId } from 'marked-gfm-heading-id'
import { html } from '../../coordinator/helpers/html.ts'

export type Section = {
  id: string
  /** That of its heading, or 0 for a table row that links lead to. */
  level: number
  title: string
  text: string
  /** What readers type instead of the section's own words, from a comment `<!-- Search: … -->`. */
  keywords: string
}
export type Rendered = { path: string; title: string; body: string; sections: Section[] }

export const asHtml = (path: string): string => path.replace(/\.md(?=#|$)/, '.html')

export function render(path: string, markdown: string, installed: readonly string[]): Rendered {
  const marked = new Marked(gfmHeadingId(), {
    renderer: {
      link(token) {
        const [file = ''] = token.href.split('#')
        if (file === '' || URL.canParse(file)) return false
        const target = posix.join(posix.dirname(path), file)
        if (!installed.includes(target)) {
          const text = this.parser.parseInline(token.tokens)
          return text.includes(target) ? text : `${text} (<code>${target}</code> in the source)`
        }
        token.href = asHtml(token.href)
        return false
      },
    },
  })
  const body = marked
    .parse(markdown, { async: false })
    .replace(/(<h\d id="([^"]+)">)<a id="\2"><\/a>/g, '$1')
    .replace(/<table>.*?<\/table>/gs, withLabels)
    // What can scroll sideways must be reachable by keyboard.
    .replace(/<(pre|table)>/g, '<$1 tabindex="0">')
  const sections = sectionsOf(body)
  return { path, title: sections[0]?.title ?? path, body: body.replace(/<!--.*?-->\n?/gs, ''), sections }
}

/** A phone shows the cells of a wide table below each other, so each needs the name of its column. */
function withLabels(table: string): string {
  const labels = [...table.matchAll(/<th\b[^>]*>(.*?)<\/th>/g)].map(([, label = '']) => textOf(label))
  let cells = 0
  return table.replace(/<td\b/g, () => html`<td data-label="${labels[cells++ % labels.length] ?? ''}"`.text)
}

const linkedRow = /<tr>\s*<td[^>]*><a id="([^"]+)">(.*?)<\/td>(.*?)<\/tr>/gs

function sectionsOf(body: string): Section[] {
  const headed = body.replace(linkedRow, '').matchAll(/<h(\d) id="([^"]+)">(.*?)<\/h\1>(.*?)(?=<h\d |$)/gs)
  const section = (level: number, [id = '', title = '', text = '']: string[]): Section => ({
    id,
    level,
    title: textOf(title),
    text: textOf(text),
    keywords: /<!-- Search: (.*?) -->/.exec(text)?.[1] ?? '',
  })
  return [
    ...[...headed].map(([, level, ...rest]) => section(Number(level), rest)),
    ...[...body.matchAll(linkedRow)].map(([, ...rest]) => section(0, rest)),
  ]
}

/** The only entities that `marked` writes. */
const entities: Record<string, string> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'" }

const textOf = (markup: string): string =>
  markup
    .replace(/<[^>]*>/g, '')
    .replace(/&(amp|lt|gt|quot|#39);/g, (entity, name) => entities[name] ?? entity)
    .replace(/\s+/g, ' ')
    .trim()
