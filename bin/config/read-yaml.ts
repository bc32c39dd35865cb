/**
 * Reads a configuration file and records the line of every value. All values stay strings, which the
 * coordinator converts according to its schemas. So `NO` is Norway, and `0491570156` keeps its zero.
 */
import { isAlias, isMap, isScalar, LineCounter, type ParsedNode, parseDocument, type YAMLMap } from 'yaml'
import { configBytesMax } from '../../coordinator/features/configuration/core/limits.ts'

export type LineError = { line: number; message: string }
export type Environment = Record<string, string | undefined>

export type ConfigFile = {
  /** Undefined if the file is not valid YAML. */
  config: unknown
  errors: LineError[]
  /** The line of a path like `customers.0.name`, or else of its nearest ancestor. 0 if there is none. */
  lineOf(path: string): number
}

const depthMax = 32
const secretFields = ['password', 'client_secret', 'refresh_token', 'private_key', 'token', 'secret']

/** Replaces parser messages that refer to its API or quote the source text, which may be a password. */
const syntaxText: Record<string, string> = {
  TAB_AS_INDENT: 'indent with spaces, not with tabs',
  MULTIPLE_DOCS: 'a second document begins here: remove the ---',
  DUPLICATE_KEY: 'this field is given twice',
  TAG_RESOLVE_FAILED: 'the only known tag is !env: put quotes around a value that begins with !',
  BAD_DQ_ESCAPE: 'a backslash in double quotes begins an escape: use single quotes',
  BAD_SCALAR_START: 'put quotes around a value that begins with a special character',
  BLOCK_AS_IMPLICIT_KEY: 'check the indentation, and put quotes around a value that contains ": "',
  UNEXPECTED_TOKEN: 'check the indentation, and put quotes around a value with special characters',
}

/** YAML takes these for letters, and an editor does not show the difference. */
const oddSpace = /[\u00a0\u2000-\u200b\u202f\u2060\u3000\ufeff]/
const oddSpaceText = 'this line has a no-break space or an invisible character: use only ordinary spaces'
const fence = /^(```|~~~)/
const fenceText = 'this is a Markdown code fence: keep only the lines between the fences'

export function readYaml(text: string, environment: Environment): ConfigFile {
  const lineCounter = new LineCounter()
  const lineAt = (offset: number) => lineCounter.linePos(offset).line
  const source = text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n')
  const document = parseDocument(source, {
    lineCounter,
    schema: 'failsafe',
    prettyErrors: false,
    stringKeys: true,
    customTags: ['null', { tag: '!env', resolve: (name: string) => name }],
  })
  const problems = [...document.errors, ...document.warnings]
  // One mistake often causes several errors on its line.
  const byLine = Map.groupBy(problems, ({ pos }) => lineAt(pos[0]))
  const lines = source.split('\n')
  // A fence causes several errors, none of which names it.
  const fenced = [...byLine.keys()].find((line) => fence.test(lines[line - 1] ?? ''))
  if (fenced !== undefined)
    return { config: undefined, errors: [{ line: fenced, message: fenceText }], lineOf: () => 0 }
  const errors = [...byLine].map(([line, [first]]) => ({
    line,
    message: oddSpace.test(lines[line - 1] ?? '')
      ? oddSpaceText
      : (syntaxText[first?.code ?? ''] ?? first?.message ?? ''),
  }))
  if (errors.length > 0) return { config: undefined, errors, lineOf: () => 0 }
  const reader = new Reader(environment, lineAt)
  try {
    const whole = reader.read(document.contents, 0).value
    if (whole === null) throw new Unreadable(0, 'the file is empty')
    // Top-level fields that begin with x- are a place for anchors.
    if (typeof whole === 'object')
      for (const name of Object.keys(whole)) if (name.startsWith('x-')) Reflect.deleteProperty(whole, name)
    return { config: whole, errors: reader.errors, lineOf: (path) => reader.lineOf(whole, path) }
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error
    return { config: undefined, errors: [{ line: error.line, message: error.message }], lineOf: () => 0 }
  }
}

class Unreadable extends Error {
  readonly line: number
  constructor(line: number, message: string) {
    super(message)
    this.line = line
  }
}

/** `size` is the approximate length as JSON, with every alias expanded. */
type Read = { value: unknown; size: number }

/** Replaces the library's conversion, which has no line numbers and limits aliases by count, not size. */
class Reader {
  readonly errors: LineError[] = []
  readonly #environment: Environment
  readonly #lineAt: (offset: number) => number
  readonly #anchors = new Map<string, Read>()
  readonly #lines = new WeakMap<object, Map<string, number>>()

  constructor(environment: Environment, lineAt: (offset: number) => number) {
    this.#environment = environment
    this.#lineAt = lineAt
  }

  lineOf(whole: unknown, path: string): number {
    let value = whole
    let line = 0
    for (const name of path.split('.')) {
      const found = this.#lines.get(value as object)?.get(name)
      if (found === undefined) break
      line = found
      value = (value as Record<string, unknown>)[name]
    }
    return line
  }

  read(node: ParsedNode | null, depth: number, field = ''): Read {
    if (node === null) return { value: null, size: 4 }
    const line = this.#lineAt(node.range[0])
    if (depth > depthMax) throw new Unreadable(line, 'this is nested too deeply')
    if (isAlias(node)) {
      const anchored = this.#anchors.get(node.source)
      if (anchored !== undefined) return anchored
      throw new Unreadable(
        line,
        'this alias has no anchor before it: put quotes around a value that begins with *',
      )
    }
    let read: Read
    if (isScalar(node)) {
      const value = this.#scalar(node.value, node.tag, line, field)
      read = { value, size: String(value).length + 2 }
    } else if (isMap(node)) read = this.#map(node, depth)
    else {
      const items = node.items.map((item) => this.read(item, depth + 1))
      const value = items.map((item) => item.value)
      this.#lines.set(
        value,
        new Map(node.items.map((item, index) => [`${index}`, this.#lineAt(item.range[0])])),
      )
      read = { value, size: items.reduce((sum, { size }) => sum + size, 2) }
    }
    if (read.size > configBytesMax)
      throw new Unreadable(line, `with its aliases written out, this is over ${configBytesMax / 2 ** 20} MiB`)
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, read)
    return read
  }

  /** A map's own fields override those merged with `<<`, and an earlier merge overrides a later one. */
  #map(node: YAMLMap.Parsed, depth: number): Read {
    const members = new Map<string, unknown>()
    const lines = new Map<string, number>()
    let size = 2
    for (const pair of node.items) {
      const name = String(isScalar(pair.key) && pair.key.value)
      const line = this.#lineAt(pair.key.range[0])
      // The coordinator would quote such a name, which may have swallowed a password.
      if (oddSpace.test(name)) throw new Unreadable(line, oddSpaceText)
      if (name.includes(':') && pair.value === null) throw new Unreadable(line, 'put a space after the colon')
      const read = this.read(pair.value, depth + 1, name)
      size += name.length + read.size
      if (name !== '<<') {
        members.set(name, read.value)
        lines.set(name, line)
        continue
      }
      for (const merged of [read.value].flat()) {
        if (typeof merged !== 'object' || merged === null || Array.isArray(merged))
          throw new Unreadable(line, '<< needs an alias of fields, like <<: *defaults')
        for (const [inner, value] of Object.entries(merged).filter(([one]) => !members.has(one))) {
          members.set(inner, value)
          lines.set(inner, this.#lines.get(merged)?.get(inner) ?? line)
        }
      }
    }
    const value = Object.fromEntries(members)
    this.#lines.set(value, lines)
    return { value, size }
  }

  /**
   * Variables use a tag rather than a pattern in the text. Otherwise a customer could name a monitor after a
   * variable, and read the operator's secret in that name after an export and an apply.
   */
  #scalar(value: unknown, tag: string | undefined, line: number, field: string): unknown {
    if (tag === '!env') {
      const name = String(value)
      const found = Object.hasOwn(this.#environment, name) ? this.#environment[name] : undefined
      // CI systems set a secret that is not defined to the empty string.
      if (!found)
        this.errors.push({ line, message: `the environment variable ${name} is not set, or is empty` })
      return found || name
    }
    const variable =
      secretFields.includes(field) && /^\$\{(\w+)\}$|^\$([A-Z]+_[A-Z_\d]+)$/.exec(String(value))
    if (variable)
      this.errors.push({
        line,
        message: `to read a variable, write ${field}: !env ${variable[1] ?? variable[2]}`,
      })
    return value
  }
}
