/** A table of variables, which must describe exactly those that the code reads. */
import { code, table } from '../../markdown.ts'
import type { Asked } from './recording.ts'

/** `default` and `values` replace what the reader asked for, where that would mislead or is not known. */
export type Described = Record<string, string | { meaning: string; default?: string; values?: string }>

export function requireSame(read: readonly string[], described: readonly string[]): void {
  const missing = new Set(read).difference(new Set(described))
  const unread = new Set(described).difference(new Set(read))
  if (missing.size > 0) throw new Error(`Read, but not described: ${[...missing].join(', ')}`)
  if (unread.size > 0) throw new Error(`Described, but not read: ${[...unread].join(', ')}`)
}

export function tableOf(described: Described, asked: ReadonlyMap<string, Asked>): string {
  const rows = Object.entries(described).map(([name, text]) => {
    const { fallback, values: accepted } = asked.get(name) ?? {}
    const given = typeof text === 'string' ? { meaning: text } : text
    const { meaning, default: shown = fallback && code(fallback), values = accepted } = given
    return [code(name), shown ?? '', values ? `${meaning}. Values: ${values}` : meaning]
  })
  return table(['variable', 'default', 'meaning'], rows)
}
