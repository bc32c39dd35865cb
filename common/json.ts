/**
 * Parses JSON that people write, and locates syntax errors. The messages of `JSON.parse` differ between
 * engines, often lack a position, and quote text that may be a password.
 */

/** The position right after `before`, as an editor shows it: `line 3, column 14`. */
export function positionAfter(before: string): string {
  const lines = before.split(/\r\n|\r|\n/)
  return `line ${lines.length}, column ${[...(lines.at(-1) ?? '')].length + 1}`
}

/** Throws an Error like `line 3, column 14: expected a colon`. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new Error(jsonError(text) ?? 'it is too large')
  }
}

/** The position and cause of the first syntax error, if any. The message quotes no letter or digit. */
export function jsonError(text: string): string | undefined {
  const mistake = firstMistake(text)
  return mistake && `${positionAfter(text.slice(0, mistake.at))}: ${mistake.why}`
}

type Mistake = { at: number; why: string }
type Expected = 'value' | 'name' | 'colon' | 'separator'

const blanks = /[ \t\r\n]*/y
const scalar = /(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![^\s,\]}"/#])/y
const escaped = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y

function endOf(pattern: RegExp, text: string, at: number): number | undefined {
  pattern.lastIndex = at
  return pattern.test(text) ? pattern.lastIndex : undefined
}

/** RFC 8259. Without recursion, because anybody can send a megabyte of brackets. */
function firstMistake(text: string): Mistake | undefined {
  const closers: string[] = []
  let expected: Expected = 'value'
  let previous = 0
  for (let from = 0; ;) {
    const at = endOf(blanks, text, from) ?? from
    const char = text[at]
    const closer = closers.at(-1)
    if (char === undefined && closer === undefined && expected === 'separator') return undefined
    let end: number | Mistake | undefined = at + 1
    if (char !== undefined && char === closer && text[previous] === ',')
      return { at: previous, why: `remove the comma before ${closer}` }
    if (
      char !== undefined &&
      char === closer &&
      (expected === 'separator' || /[[{]/.test(text[previous] ?? ''))
    ) {
      closers.pop()
      expected = 'separator'
    } else if (expected === 'separator' && char === ',' && closer !== undefined) {
      expected = closer === '}' ? 'name' : 'value'
    } else if (expected === 'colon' && char === ':') {
      expected = 'value'
    } else if (expected === 'value' && (char === '{' || char === '[')) {
      closers.push(char === '{' ? '}' : ']')
      expected = char === '{' ? 'name' : 'value'
    } else if ((expected === 'value' || expected === 'name') && char === '"') {
      end = endOfString(text, at)
      expected = expected === 'name' ? 'colon' : 'separator'
    } else {
      end = expected === 'value' ? endOf(scalar, text, at) : undefined
      if (end === undefined) return { at, why: unexpected(text.slice(at, at + 2), expected, closer) }
      expected = 'separator'
    }
    if (typeof end !== 'number') return end
    previous = at
    from = end
  }
}

function endOfString(text: string, start: number): number | Mistake {
  for (let at = start + 1; at < text.length; at++) {
    const char = text[at] ?? ''
    if (char === '"') return at + 1
    if (char === '\n' || char === '\r') break
    if (char < ' ') return { at, why: 'a string must not contain a tab or another control character' }
    if (char !== '\\') continue
    const end = endOf(escaped, text, at)
    if (end === undefined) return { at, why: 'write a backslash twice (\\\\)' }
    at = end - 1
  }
  return { at: start, why: 'this string has no closing quote (") on its line; write a line break as \\n' }
}

function unexpected(next: string, expected: Expected, closer: string | undefined): string {
  if (next === '') return closer === undefined ? 'it is empty' : `it ends before its closing ${closer}`
  if (next === '``') return 'remove the lines with ``` around the JSON'
  const quote = /^['`\u00ab\u00bb\u2018-\u201f]/.exec(next)?.[0]
  if (quote !== undefined) return `use plain quotes (") instead of ${quote}`
  if (/^(\/[/*]|#)/.test(next)) return 'JSON has no comments'
  if (/^[\s\u200b-\u200f\u2060]/.test(next)) return 'remove the invisible character, such as a no-break space'
  if (expected === 'separator')
    return closer === undefined ? 'remove what follows the end' : `expected a comma or ${closer}`
  if (expected === 'value') return 'expected a value; text needs double quotes'
  return expected === 'name' ? 'expected a name in double quotes' : 'expected a colon'
}

/** Coerces a string to a number or boolean if the JSON Schema `type` calls for one. */
export function coerceString(value: unknown, type: string | undefined): unknown {
  if (typeof value !== 'string') return value
  const text = value.trim().toLowerCase()
  if (type === 'boolean' && (text === 'true' || text === 'false')) return text === 'true'
  return (type === 'integer' || type === 'number') && /^-?\d{1,15}(\.\d+)?$/.test(text) ? Number(text) : value
}
