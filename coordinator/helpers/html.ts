/** Pages that the server renders: escaped by default, with one inline style sheet and no script. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'

export class Html {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}
type Part = string | number | Html | null | readonly Part[]

const entities: Record<string, string> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
}
const written = (part: Part): string => {
  if (part === null) return ''
  if (part instanceof Html) return part.text
  if (typeof part === 'object') return part.map(written).join('')
  return String(part).replaceAll(/[&<>"']/g, (character) => entities[character] ?? '')
}
/** Template tag that escapes every interpolated value, unless it is already `Html`. */
export const html = (strings: TemplateStringsArray, ...parts: Part[]): Html =>
  new Html(String.raw({ raw: strings }, ...parts.map(written)))

/** A page's `style` element, and the Content-Security-Policy that allows it. `more`: extra directives. */
export function inlineStyle(files: string | string[], ...more: string[]): { style: Html; policy: string } {
  // Browsers hash the text with LF line endings, but a checkout may have converted them.
  const text = [files]
    .flat()
    .map((file) => readFileSync(file, 'utf8').replaceAll('\r\n', '\n'))
    .join('')
  const own = `style-src 'sha256-${createHash('sha256').update(text).digest('base64')}'`
  return {
    style: new Html(`<style>${text}</style>`),
    policy: ["default-src 'none'", own, ...more, "base-uri 'none'", "frame-ancestors 'none'"].join('; '),
  }
}
