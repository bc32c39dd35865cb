/** Filters whose values are kept in the URL. */
import { teamId, teamName } from '../../core/access/team.ts'
import type { Customers } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { Finder, IsPartlyListed } from './finder.tsx'
import { Select } from './select.tsx'

export function CustomerFilter({
  customers,
  none = 'All customers',
}: {
  customers: Customers
  none?: string
}) {
  const { route, setParams } = useSession()
  const chosen = route.params.customer
  // A link may name the only customer, which leaves nothing to choose.
  if (customers.length < 2 && (!chosen || (chosen !== teamId && (customers[0]?.id ?? chosen) === chosen)))
    return null
  const menu = (
    <Select
      label="Customer"
      options={route.params.customer === teamId ? [{ id: teamId, name: teamName }, ...customers] : customers}
      none={none}
      value={route.params.customer}
      onChange={(customer) => setParams({ customer })}
    />
  )
  if (customers.rest === undefined) return menu
  return (
    <IsPartlyListed.Provider value={true}>
      {menu}
      <Finder rest={customers.rest} />
    </IsPartlyListed.Provider>
  )
}

export function TextFilter({ name, label, type }: { name: string; label: string; type: 'search' | 'date' }) {
  const { route, setParams } = useSession()
  return (
    <label class="field">
      {label}
      <input
        type={type as 'search'}
        maxLength={400}
        value={route.params[name] ?? ''}
        onInput={(event) => setParams({ [name]: event.currentTarget.value })}
      />
    </label>
  )
}
