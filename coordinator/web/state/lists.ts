import { useMemo, useState } from 'preact/hooks'
import type { Customer } from '../api/resources.ts'
import { apiUrl, type ItemOf, type ListUrl } from '../api/routes.ts'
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
type OfNamed<P> = P extends { route: unknown } ? never : ItemOf<P> extends Named ? P : never
export type NamedList = OfNamed<ListUrl>
const byName = (a: Named, b: Named) => compare(a.name, b.name)
const distinct = <T extends Named>(items: T[]): T[] => [
  ...new Map(items.map((one) => [one.id, one])).values(),
]

/** Sorted by name. Of more than `itemsMax`, the newest are loaded, and what the user finds is put first. */
export function useAll<P extends NamedList>(
  path: P,
  customer_id?: string,
  itemsMax = choicesMax,
): [Loading<ItemOf<P>[]>, () => void] {
  const { api } = useSession()
  const asked = apiUrl<NamedList>(path, { customer_id })
  const [loading, reload] = useLoad(() => api.list(asked, itemsMax), asked)
  const { found, search } = useSearch(path, customer_id)
  const newest = loading.state === 'ready' ? loading.value.items : undefined
  const value = useMemo(() => distinct([...found, ...(newest ?? []).toSorted(byName)]), [found, newest])
  if (loading.state !== 'ready') return [loading, reload]
  return [
    {
      state: 'ready',
      value: value as ItemOf<P>[],
      rest: loading.value.complete ? undefined : { listed: itemsMax, search },
    },
    reload,
  ]
}

const nothing: never[] = []

/** Earlier matches stay, because they may have been chosen. */
function useSearch(path: NamedList, customer_id?: string): { found: Named[]; search: Rest['search'] } {
  const { api } = useSession()
  const [text, setText] = useState('')
  const [found, setFound] = useState<Record<string, Named[]>>({})
  const wanted = useDebounced(text.trim(), searchDelayMs)
  const asked = apiUrl(path, { customer_id })
  const url = apiUrl(path, { customer_id, search: wanted })
  const find = async () => {
    const { items, complete } = await api.list(url, matchesMax)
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
  const [loading] = useAll('/customers')
  if (loading.state !== 'ready') return nothing
  return loading.rest === undefined
    ? loading.value
    : Object.assign([...loading.value], { rest: loading.rest })
}
