import { useMemo, useState } from 'preact/hooks'
import type { Customer } from '../api/resources.ts'
import { withQuery } from '../links.ts'
import { type Loading, type Rest, useDebounced, useLoad } from './hooks.ts'
import { useSession } from './session.tsx'

/** A longer menu would be unusable. */
const choicesMax = 5000
const matchesMax = 50
const searchDelayMs = 250
/** The lists without a limit, which the API can search. */
const searchable: Record<string, string> = { '/customers': 'customers', '/monitors': 'monitors' }
const { compare } = new Intl.Collator('en', { numeric: true })

type Named = { id: string; name: string }
const byName = (a: Named, b: Named) => compare(a.name, b.name)
const distinct = <T extends Named>(items: T[]): T[] => [
  ...new Map(items.map((one) => [one.id, one])).values(),
]

/** Sorted by name. Of more than `itemsMax`, the newest are loaded, and what the user finds is put first. */
export function useAll<T extends Named>(
  path: string,
  customer_id?: string,
  itemsMax = choicesMax,
): [Loading<T[]>, () => void] {
  const { api } = useSession()
  const asked = withQuery(path, { customer_id })
  const [loading, reload] = useLoad(() => api.list<T>(asked, itemsMax), asked)
  const { found, search } = useSearch<T>(path, asked)
  const newest = loading.state === 'ready' ? loading.value.items : undefined
  const value = useMemo(() => distinct([...found, ...(newest ?? []).toSorted(byName)]), [found, newest])
  if (loading.state !== 'ready') return [loading, reload]
  return [
    { state: 'ready', value, rest: loading.value.complete ? undefined : { listed: itemsMax, search } },
    reload,
  ]
}

const nothing: never[] = []

/** Earlier matches stay, because they may have been chosen. */
function useSearch<T extends Named>(path: string, asked: string): { found: T[]; search: Rest['search'] } {
  const { api } = useSession()
  const [text, setText] = useState('')
  const [found, setFound] = useState<Record<string, T[]>>({})
  const wanted = useDebounced(text.trim(), searchDelayMs)
  const url = `${asked}${asked.includes('?') ? '&' : '?'}search=${encodeURIComponent(wanted)}`
  const find = async () => {
    const { items, complete } = await api.list<T>(url, matchesMax)
    setFound((before) => ({ [asked]: distinct([...items.toSorted(byName), ...(before[asked] ?? [])]) }))
    if (items.length === 0) return 'No matches.'
    return complete ? 'Matches are now listed first.' : `Over ${matchesMax} match: be more specific.`
  }
  const [finding] = useLoad(find, wanted === '' ? null : url)
  const outcome =
    finding.state === 'ready' ? finding.value : finding.state === 'failed' ? finding.sentence : null
  const what = searchable[path]
  return {
    found: found[asked] ?? nothing,
    search: what === undefined ? null : { what, text, setText, outcome: wanted === '' ? null : outcome },
  }
}

export type Customers = readonly Customer[] & { rest?: Rest | undefined }

/** For names and filters. Empty until loaded. */
export function useCustomers(): Customers {
  const [loading] = useAll<Customer>('/customers')
  if (loading.state !== 'ready') return nothing
  return loading.rest === undefined
    ? loading.value
    : Object.assign([...loading.value], { rest: loading.rest })
}
