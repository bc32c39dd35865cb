import { apiUrl } from '../../api/routes.ts'
import { CustomerFilter, TextFilter } from '../../parts/filters.tsx'
import { Page } from '../../parts/page.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { useDebounced } from '../../state/hooks.ts'
import { useCustomers } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { fromShown } from '../../text/time.ts'
import { Incidents } from './incident-table.tsx'

const choices = [
  { name: 'open', label: 'Status', options: optionsFrom({ true: 'Open', false: 'Resolved or closed' }) },
  { name: 'kind', label: 'Type', options: optionsFrom({ down: 'Down', unconfirmed: 'Unconfirmed' }) },
  { name: 'acknowledged', label: 'Acknowledged', options: optionsFrom({ true: 'Yes', false: 'No' }) },
]

/** Ignores the date until its year, which is typed digit by digit, is complete. */
const edgeOf = (day = '', time: string) =>
  /^2\d{3}-/.test(day) ? (new Date(fromShown(`${day}T${time}`)).toJSON() ?? undefined) : undefined

export function IncidentList() {
  const { route, setParams } = useSession()
  const customers = useCustomers()
  const { customer, search, open, kind, acknowledged, from, to } = route.params
  const asked = {
    customer_id: customer,
    search: useDebounced(search ?? '', 250),
    kind,
    acknowledged,
    from: edgeOf(from, '00:00'),
    to: edgeOf(to, '24:00'),
  }
  const pathOf = (isOpen: string) => apiUrl('/incidents', { ...asked, open: isOpen })
  return (
    <Page title="Incidents">
      <div class="filters">
        <TextFilter name="search" label="Monitor or code" type="search" />
        <CustomerFilter customers={customers} />
        {/* The page shows open and ended ones apart, so only a link can ask for just one kind. */}
        {choices
          .filter(({ name }) => name !== 'open' || open !== undefined)
          .map(({ name, ...choice }) => (
            <Select
              key={name}
              {...choice}
              none="Any"
              value={route.params[name]}
              onChange={(value) => setParams({ [name]: value })}
            />
          ))}
        <TextFilter name="from" label="From" type="date" />
        <TextFilter name="to" label="To" type="date" />
      </div>
      {open !== 'false' && (
        <Incidents title="Open" path={pathOf('true')} pageSize={500} empty="None found." />
      )}
      {open !== 'true' && (
        <Incidents title="Resolved or closed" path={pathOf('false')} pageSize={100} empty="None found." />
      )}
    </Page>
  )
}
