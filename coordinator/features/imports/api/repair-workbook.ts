/**
 * Rewrites valid XML that hucre misreads into an equivalent form that it reads correctly. No pattern
 * backtracks beyond the next tag, so the time is linear in the file's size.
 */

const prefix = String.raw`(?:[\w.-]+:)?`
const start = (name: string) => String.raw`<${prefix}${name}(?:\s[^<>]*)?(?<!/)>`
const end = (name: string) => String.raw`</${prefix}${name}\s*>`
const selfClosed = (name: string) => String.raw`<${prefix}${name}(?:\s[^<>]*)?/>`
const element = (name: string, content: string) =>
  `(?:${selfClosed(name)}|${start(name)}${content}${end(name)})`

const text = element('t', String.raw`[^<]*(?:<!\[CDATA\[[^<]*?\]\]>\s*)?`)
const blankValue = new RegExp(element('v', String.raw`\s*`), 'g')
const cellWithoutValue = new RegExp(element('c', String.raw`\s*(?:${element('f', '[^<]*')}\s*)?`), 'g')
const pronunciation = new RegExp(element('rPh', String.raw`\s*${text}\s*`), 'g')
const textBeforeRun = new RegExp(String.raw`(${text})(?=\s*<(${prefix}r)[\s>])`, 'g')

export function repairXml(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const repaired = new TextDecoder(encodingOf(bytes))
    .decode(bytes)
    // The reader fails on a sheet that is only a chart. As a worksheet, it is empty.
    .replace(/(Type="[^"<]*)\/(?:chart|dialog)sheet"/g, '$1/worksheet"')
    // It takes a blank or missing value for 0, which by the cell's type is the first shared string or false.
    .replace(blankValue, '')
    .replace(cellWithoutValue, (cell) => cell.replace(/\st=["'][sbe]["']/, ''))
    // It appends the pronunciation of Japanese text to the text.
    .replace(pronunciation, '')
    // It drops plain text that is followed by formatted runs, so that text becomes a run too.
    .replace(textBeforeRun, '<$2>$1</$2>')
  return Buffer.from(repaired)
}

/** The reader assumes UTF-8. In UTF-16, a file begins with a byte-order mark or a two-byte `<`. */
function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff || second === 0) return 'utf-16le'
  return first === 0xfe || first === 0 ? 'utf-16be' : 'utf-8'
}
