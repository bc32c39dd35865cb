import type { Customer } from '../api/resources.ts'
import { withQuery } from '../links.ts'
import { useLoad } from './hooks.ts'
import { useSession } from './session.tsx'

/** A longer menu would be unusable. */
const choicesMax = 5000
const { compare } = new Intl.Collator('en', { numeric: true })

/** Sorted by name. */
export function useAll<T extends { name: string }>(
  path: string,
  customer_id?: string,
  itemsMax = choicesMax,
) {
  const { api } = useSession()
  const asked = withQuery(path, { customer_id })
  return useLoad(
    async () => (await api.list<T>(asked, itemsMax)).items.sort((a, b) => compare(a.name, b.name)),
    asked,
  )
}

const none: readonly Customer[] = []

/** For names and filters. Empty until loaded. */
export function useCustomers(): readonly Customer[] {
  const [loading] = useAll<Customer>('/customers')
  return loading.state === 'ready' ? loading.value : none
}
