/** All customers, worst first. */
import { minuteMs } from '../../../common/durations.ts'
import { statuses } from '../../core/monitors/display-status.ts'
import { amount } from '../../core/text/numbers.ts'
import { uptimeText } from '../../features/monthly-reports/core/text.ts'
import type { CustomerSummary } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { customerHref, withQuery } from '../links.ts'
import { TextFilter } from '../parts/filters.tsx'
import { LabelFilter } from '../parts/labels.tsx'
import { Mark } from '../parts/mark.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { customers } from '../setup/customers.tsx'
import { useDebounced, useRound } from '../state/hooks.ts'
import { useCustomers } from '../state/lists.ts'
import { usableLabel, versionOf } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { standingMark } from '../text/verdicts.ts'
import { uptimeDays } from './uptime-query.ts'
import { useUptimes } from './uptimes.ts'

export function CustomerList() {
  const { route, state, mayAct } = useSession()
  const search = useDebounced(route.params.search ?? '', 250)
  const label = usableLabel(useDebounced(route.params.label ?? '', 250))
  const path = apiUrl('/customer-summaries', { search, label })
  const add = mayAct && (
    <a class="button button-primary" href="#/customers/new">
      Add customer
    </a>
  )
  return (
    <Page title="Customers" about={customers.about} tools={add}>
      <div class="filters">
        <TextFilter name="search" label="Search" type="search" />
        <LabelFilter known={useCustomers().map(({ labels }) => labels)} />
      </div>
      <PagedList
        key={path}
        path={path}
        pageSize={100}
        version={`${versionOf(state)} ${state.warnings.size} ${useRound(minuteMs)}`}
        empty={search || label ? 'No matches.' : 'No customers yet.'}
      >
        {(rows, isPartial) => <Customers rows={rows} isPartial={isPartial} />}
      </PagedList>
    </Page>
  )
}

function Customers({ rows, isPartial }: { rows: CustomerSummary[]; isPartial: boolean }) {
  const uptimes = useUptimes(rows)
  const uptime: Column<CustomerSummary> = {
    label: `Uptime, ${uptimeDays} d`,
    isFigure: true,
    sort: { name: 'uptime', by: ({ id }) => uptimes.get(id) ?? null },
    cell({ id }) {
      const found = uptimes.get(id)
      return found === undefined ? <span class="quiet">…</span> : uptimeText(found)
    },
  }
  return (
    <Table label="Customers" columns={[...columns, uptime]} rows={rows} keyOf={byId} isPartial={isPartial} />
  )
}

type Counted = 'open_incidents' | 'open_warnings' | 'monitors'

/** The largest come first. A count leads to what it counts. */
const count = (label: string, field: Counted, page: string, tone = ''): Column<CustomerSummary> => ({
  label,
  isFigure: true,
  sort: { name: field, by: (customer) => -customer[field] },
  cell: ({ id, [field]: value }) =>
    value === 0 ? (
      <span class="quiet">0</span>
    ) : (
      <a class={`count ${tone}`} href={withQuery(page, { customer: id })}>
        {amount(value)}
      </a>
    ),
})

const suspendedMark = { tone: 'warn', shape: 'pause', word: 'Suspended', meaning: '' } as const

const columns: Column<CustomerSummary>[] = [
  {
    label: 'Customer',
    sort: { name: 'name', by: ({ name }) => name },
    cell: ({ id, name, external_id }) => (
      <>
        <a href={customerHref(id)}>{name}</a> <span class="quiet small">{external_id}</span>
      </>
    ),
  },
  {
    label: 'Status',
    sort: { name: 'status', by: ({ standing }) => standing && statuses.indexOf(standing) },
    cell: ({ standing, suspended }) => <Mark mark={suspended ? suspendedMark : standingMark(standing)} />,
  },
  count('Incidents', 'open_incidents', '#/incidents', 'tone-bad strong'),
  count('Warnings', 'open_warnings', '#/warnings', 'tone-warn strong'),
  count('Monitors', 'monitors', '#/'),
]
