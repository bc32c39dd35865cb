/** Resolves names and ids in both directions. */
import { type List, nameKey, nouns, scopeOf } from './entries.ts'

type Named = { list: List; owner: string | null; id: string; name: string }

const keyOf = ({ list, owner, name }: Omit<Named, 'id'>): string => `${scopeOf(list, owner)} ${nameKey(name)}`

export class Directory {
  readonly #byId: Map<string, Named>
  readonly #byName: Map<string, Named[]>

  /** If an id occurs more than once, the last entry wins. */
  constructor(all: readonly Named[]) {
    this.#byId = new Map(all.map((one) => [one.id, one]))
    this.#byName = Map.groupBy(this.#byId.values(), keyOf)
  }

  /** `text` is a name or an id. A `error` completes the sentence "FIELD …". */
  find(list: List, owner: string | null, text: string): { id: string } | { error: string } {
    const byId = this.#byId.get(text.toLowerCase())
    if (byId?.list === list && byId.owner === owner) return byId
    const [first, second] = this.#byName.get(keyOf({ list, owner, name: text })) ?? []
    if (first === undefined)
      return { error: `names no ${nouns[list]}: "${text}" is unknown or being deleted` }
    if (second === undefined) return first
    return { error: `is ambiguous: more than one ${nouns[list]} is named "${text}". Use its id instead` }
  }

  nameOf(id: string): string {
    return this.#byId.get(id)?.name ?? id
  }

  isAmbiguous(id: string): boolean {
    const one = this.#byId.get(id)
    return one !== undefined && this.#byName.get(keyOf(one))?.length !== 1
  }

  referenceTo(id: string): string {
    return this.isAmbiguous(id) ? id : this.nameOf(id)
  }
}
