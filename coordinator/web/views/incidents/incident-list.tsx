import type { Incident } from '../../api/resources.ts'
import { withQuery } from '../../links.ts'
import { CustomerFilter, TextFilter } from '../../parts/filters.tsx'
import { Page, PagedList } from '../../parts/page.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { useDebounced } from '../../state/hooks.ts'
import { useCustomers } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { fromShown } from '../../text/time.ts'
import { IncidentRow } from './incident-row.tsx'

const choices = [
  { name: 'open', label: 'Status', options: optionsFrom({ true: 'Open', false: 'Resolved' }) },
  { name: 'kind', label: 'Type', options: optionsFrom({ down: 'Down', unconfirmed: 'Unconfirmed' }) },
  { name: 'acknowledged', label: 'Acknowledged', options: optionsFrom({ true: 'Yes', false: 'No' }) },
]

/** Ignores the date until its year, which is typed digit by digit, is complete. */
const edgeOf = (day = '', time: string) =>
  /^2\d{3}-/.test(day) ? (new Date(fromShown(`${day}T${time}`)).toJSON() ?? undefined) : undefined

export function IncidentList() {
  const { route, setParams, state } = useSession()
  const customers = useCustomers()
  const { customer, search, open, kind, acknowledged, from, to } = route.params
  const asked = {
    customer_id: customer,
    search,
    open,
    kind,
    acknowledged,
    from: edgeOf(from, '00:00'),
    to: edgeOf(to, '24:00'),
  }
  const path = useDebounced(withQuery('/incidents', asked), 250)
  const ownerOf = ({ customer_id }: Incident) =>
    customers.length > 1 ? customers.find(({ id }) => id === customer_id)?.name : undefined
  // Reload the list when a new incident appears.
  const newest = [...state.incidents.keys()].sort().at(-1)
  return (
    <Page title="Incidents">
      <div class="filters">
        <TextFilter name="search" label="Monitor or code" type="search" />
        <CustomerFilter customers={customers} />
        {choices.map(({ name, ...choice }) => (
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
      <PagedList<Incident>
        key={`${path} ${to || open === 'false' ? '' : newest}`}
        path={path}
        empty="No incidents found."
      >
        {(incidents) => (
          <>
            <h2 class="hidden">Results</h2>
            <ul class="incident-rows">
              {incidents.map((one) => (
                <IncidentRow
                  key={one.id}
                  incident={state.incidents.get(one.id) ?? one}
                  customer={ownerOf(one)}
                  named
                />
              ))}
            </ul>
          </>
        )}
      </PagedList>
    </Page>
  )
}
