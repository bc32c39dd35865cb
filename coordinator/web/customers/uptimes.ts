/** Customers' uptime, which takes longer to compute than their list and so is loaded after it. */
import { useState } from 'preact/hooks'
import { filterIdsMax } from '../../core/monitors/search-words.ts'
import { addDays, dateOf } from '../../features/aggregate-reports/core/report.ts'
import type { CustomerUsage } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { useLoad, useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'

export const uptimeDays = 30

export type Uptimes = ReadonlyMap<string, CustomerUsage['uptime']>

/** A customer is missing until its uptime has arrived. */
export function useUptimes(customerIds: readonly string[]): Uptimes {
  const { api } = useSession()
  const [known, setKnown] = useState<Uptimes>(new Map())
  const last_day = dateOf(useNow())
  const wanted = customerIds.filter((id) => !known.has(id)).slice(0, filterIdsMax)
  const load = async () => {
    const query = { ids: wanted.join(), first_day: addDays(last_day, 1 - uptimeDays), last_day }
    const { items } = await api.list(apiUrl('/reports', query), filterIdsMax)
    const uptimeOf = (id: string) => items.find(({ customer_id }) => customer_id === id)?.uptime ?? null
    setKnown((before) => new Map([...before, ...wanted.map((id) => [id, uptimeOf(id)] as const)]))
  }
  useLoad(load, wanted.length === 0 ? null : '', known.size)
  return known
}
