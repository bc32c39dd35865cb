/**
 * Matches entries to stored objects within their owner and list: by id, else by `external_id`, else by name.
 * Names need not be unique, and an ambiguous one is an error.
 */

import { teamId } from '../../../core/access/team.ts'
import { ambiguousName, type FieldError } from '../../../core/text/field-errors.ts'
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

export const placeholderOf = (list: List, path: string): string => `new ${list} ${path}`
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
  const byExternalId = new Map(stored.map((one) => [externalIdOf(one), one]))
  const holderOf = (entry: Entry) => (externalIdOf(entry) ? byExternalId.get(externalIdOf(entry)) : undefined)
  const named = new Set(entries.map((entry) => entry.id ?? holderOf(entry)?.id))
  const byName = Map.groupBy(
    stored.filter(({ id }) => !named.has(id)),
    ({ name }) => nameKey(name),
  )
  function candidatesOf(entry: Entry): Stored[] {
    if (entry.id !== undefined) return [byId.get(entry.id) ?? []].flat()
    const holder = holderOf(entry)
    if (holder !== undefined || entry.ignoresName) return [holder ?? []].flat()
    // An object with another `external_id` is another object, whatever its name.
    return (byName.get(nameKey(entry.name)) ?? []).filter(
      (one) => !(externalIdOf(entry) && externalIdOf(one)),
    )
  }
  const seen = new Set<string>()
  const matchedIds = new Set<string>()
  const matches: Match[] = []
  const errors: FieldError[] = []
  for (const entry of entries) {
    const { id, name, path } = entry
    const error = (field: string, message: string) => errors.push({ field: `${path}.${field}`, message })
    const found = candidatesOf(entry)
    const [before] = found
    const keys = keysOf(list, entry, found)
    const repeated = keys.find(({ key }) => seen.has(key))
    const holder = holderOf(entry)
    if (repeated !== undefined)
      error(repeated.field, `is the same as that of an earlier ${noun}: each needs its own`)
    else if (id !== undefined && before === undefined)
      error(
        'id',
        `is not the id of a stored ${noun} here: remove it, and use a name that no other ${noun} has`,
      )
    else if (holder !== undefined && holder !== before)
      error('external_id', `is taken by the ${noun} "${holder.name}"`)
    else if (found.length > 1) errors.push(ambiguity(`${path}.${nameField(list)}`, noun, name, found))
    else
      matches.push({
        list,
        owner,
        entry,
        id: before?.id ?? placeholderOf(list, path),
        ...(before && { before }),
      })
    for (const { key } of keys) seen.add(key)
    for (const one of found) matchedIds.add(one.id)
  }
  return { matches, errors, unlisted: stored.filter(({ id }) => !matchedIds.has(id)) }
}

const externalIdOf = ({ fields }: Entry | Stored) => (fields?.external_id ?? undefined) as string | undefined

/** What no two entries of a list may share, each with the field to blame. */
function keysOf(list: List, entry: Entry, found: readonly Stored[]): { field: string; key: string }[] {
  const externalId = externalIdOf(entry)
  const field = entry.id === undefined ? nameField(list) : 'id'
  const keys = externalId === undefined ? [] : [{ field: 'external_id', key: `external ${externalId}` }]
  const id = entry.id ?? found[0]?.id
  if (id !== undefined) keys.push({ field, key: `id ${id}` })
  else if (externalId === undefined) keys.push({ field, key: `name ${nameKey(entry.name)}` })
  return keys
}

function ambiguity(field: string, noun: string, name: string, found: readonly Stored[]): FieldError {
  const params = { noun, name }
  const ids = found.slice(0, 5).map(({ id }) => id)
  const message = `${ambiguousName(params)}. Rename one, or give the id (${ids.join(', ')})`
  return { field, message, code: 'ambiguous_name', params }
}
