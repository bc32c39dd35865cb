/**
 * Matches entries to stored objects, by name within their owner and list. Names need not be unique, so an
 * entry may give an id instead. An ambiguous name is an error.
 */

import { teamId } from '../access/team.ts'
import { ambiguousName, type FieldError } from '../text/field-errors.ts'
import {
  type Desired,
  type Entry,
  type List,
  type Lists,
  nameField,
  nameKey,
  nouns,
  ownedLists,
  type Stored,
  scopeOf,
} from './entries.ts'

/** The id of an entry without `before` is a placeholder, until it is created. */
export type Match = { list: List; owner: string | null; id: string; entry: Entry; before?: Stored }

export type Matching = {
  matches: Match[]
  /** Stored objects that are missing from a list that the file contains. */
  unlisted: Stored[]
  errors: FieldError[]
}

export const isPlaceholder = (id: string): boolean => id.startsWith('new ')

export function matchEntries(desired: Desired, stored: readonly Stored[]): Matching {
  const scopes = Map.groupBy(stored, ({ list, owner }) => scopeOf(list, owner))
  const parts: Matching[] = []
  const match = (list: List, owner: string | null, entries: readonly Entry[] | undefined): Match[] => {
    if (entries === undefined) return []
    const part = matchList(list, owner, entries, scopes.get(scopeOf(list, owner)) ?? [])
    parts.push(part)
    return part.matches
  }
  const matchOwned = (owner: string, lists: Lists = {}) => {
    for (const list of ownedLists) match(list, owner, lists[list])
  }
  matchOwned(teamId, desired.team)
  match('service_levels', null, desired.service_levels)
  const listsOf = new Map(desired.customers?.map(({ path, lists }) => [path, lists]))
  for (const { id, entry } of match('customers', null, desired.customers))
    matchOwned(id, listsOf.get(entry.path))
  return {
    matches: parts.flatMap((part) => part.matches),
    unlisted: parts.flatMap((part) => part.unlisted),
    errors: parts.flatMap((part) => part.errors),
  }
}

function matchList(
  list: List,
  owner: string | null,
  entries: readonly Entry[],
  stored: readonly Stored[],
): Matching {
  const noun = nouns[list]
  const byId = new Map(stored.map((one) => [one.id, one]))
  const named = new Set(entries.map(({ id }) => id))
  const byName = Map.groupBy(
    stored.filter(({ id }) => !named.has(id)),
    ({ name }) => nameKey(name),
  )
  const seen = new Set<string>()
  const matchedIds = new Set<string>()
  const matches: Match[] = []
  const errors: FieldError[] = []
  for (const entry of entries) {
    const { id, name, path } = entry
    const field = `${path}.${id ? 'id' : nameField(list)}`
    const error = (message: string) => errors.push({ field, message })
    const found = id === undefined ? (byName.get(nameKey(name)) ?? []) : [byId.get(id) ?? []].flat()
    const [before] = found
    const key = id === undefined ? `name ${nameKey(name)}` : `id ${id}`
    if (seen.has(key)) error(`is the same as that of an earlier ${noun}: each needs its own`)
    else if (id !== undefined && before === undefined)
      error(`is not the id of a stored ${noun} here: remove it, and use a name that no other ${noun} has`)
    else if (found.length > 1) errors.push(ambiguity(field, noun, name, found))
    else
      matches.push({ list, owner, entry, id: before?.id ?? `new ${list} ${path}`, ...(before && { before }) })
    seen.add(key)
    for (const one of found) matchedIds.add(one.id)
  }
  return { matches, errors, unlisted: stored.filter(({ id }) => !matchedIds.has(id)) }
}

function ambiguity(field: string, noun: string, name: string, found: readonly Stored[]): FieldError {
  const params = { noun, name }
  const ids = found.slice(0, 5).map(({ id }) => id)
  const message = `${ambiguousName(params)}. Rename one, or give the id (${ids.join(', ')})`
  return { field, message, code: 'ambiguous_name', params }
}
