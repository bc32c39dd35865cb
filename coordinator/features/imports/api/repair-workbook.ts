/**
 * Rewrites valid XML that hucre misreads into an equivalent form that it reads correctly. No pattern
 * backtracks beyond the next tag, so the time is linear in the file's size.
 */
import { decodeBuffer } from 'encoding-sniffer'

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

/** Returns UTF-8, which the reader assumes. */
export function repairXml(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const repaired = decodeBuffer(Buffer.from(bytes), { defaultEncoding: 'utf-8' })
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
