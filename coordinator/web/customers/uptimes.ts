/** Customers' uptime, which takes longer to compute than their list and so is loaded after it. */
import { useState } from 'preact/hooks'
import { filterIdsMax } from '../../core/monitors/search-words.ts'
import type { CustomerSummary, CustomerUsage } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { useLoad, useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { uptimeQuery } from './uptime-query.ts'

export type Uptimes = ReadonlyMap<string, CustomerUsage['uptime']>

/** A customer is missing until its uptime has arrived. */
export function useUptimes(customers: readonly CustomerSummary[]): Uptimes {
  const { api } = useSession()
  const [known, setKnown] = useState<Uptimes>(new Map())
  const now = useNow()
  const wanted = customers.filter(({ id }) => !known.has(id))
  const load = async () => {
    const query = uptimeQuery(wanted, now)
    const { items } = await api.list(apiUrl('/reports', query), filterIdsMax)
    const uptimeOf = (id: string) => items.find(({ customer_id }) => customer_id === id)?.uptime ?? null
    setKnown(
      (before) => new Map([...before, ...query.ids.split(',').map((id) => [id, uptimeOf(id)] as const)]),
    )
  }
  useLoad(load, wanted.length === 0 ? null : '', known.size)
  return known
}
