/** Finds what copying from a web page or a chat leaves in YAML. The parser would blame something else. */
import { type Document, visit } from 'yaml'

const fence = /^ *(?:```|~~~)/gm
const oddSpace = /[\u00a0\u2000-\u200b\u202f\u2060\u3000\ufeff]/g
/** What precedes a space that is syntax: indentation, a dash, a field's name, or a separator in braces. */
const syntaxBefore = /^[ -]*(?:[\w<-]+(?::(?: +!env)?)?)?$|\{(?:[^[]*(?:,|\w:(?! )))? *$/
const lookBehindMax = 500

/** Only the first of each kind, because a pasted file has one in nearly every line. */
export function pastingErrors(text: string, document: Document): { offset: number; message: string }[] {
  if (text.search(fence) < 0 && text.search(oddSpace) < 0) return []
  const isContent = new Uint8Array(text.length)
  visit(document, {
    Scalar(key, { type, range, source = '' }) {
      // An odd space can turn fields into a plain value, which then contains their colon.
      const isName = key !== 'key' && /^[^\s`~-][^:]*$/.test(source)
      if (range && (type !== 'PLAIN' || isName)) isContent.fill(1, range[0], range[1])
    },
  })
  const isSyntax = (offset: number) => {
    const before =
      text
        .slice(Math.max(0, offset - lookBehindMax), offset)
        .split('\n')
        .at(-1) ?? ''
    return !/(^| )#/.test(before) && syntaxBefore.test(before)
  }
  const first = (pattern: RegExp) =>
    text.matchAll(pattern).find(({ index }) => !isContent[index] && isSyntax(index))
  const fenced = first(fence)
  const spaced = first(oddSpace)
  const ofFence = 'this is a Markdown code fence: keep only the lines between the fences'
  return [
    ...(fenced ? [{ offset: fenced.index, message: ofFence }] : []),
    ...(spaced ? [{ offset: spaced.index, message: describeSpace(spaced[0]) }] : []),
  ]
}

function describeSpace(space: string): string {
  const code = `U+${space.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
  if ('\u200b\u2060\ufeff'.includes(space)) return `this line has an invisible character (${code}): remove it`
  const name = '\u00a0\u2007\u202f'.includes(space) ? 'no-break' : 'typographic'
  return `this line has a ${name} space (${code}): use ordinary spaces, here and below`
}
