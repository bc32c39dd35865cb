/** The list of domains that have DMARC or TLS reports. */
import { useState } from 'preact/hooks'
import { dateText } from '../../core/text/dates.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import type { ReportDomain } from '../../features/aggregate-reports/contract/domains.ts'
import { apiUrl } from '../api/routes.ts'
import { domainHref, reportDomainHref } from '../links.ts'
import { CustomerFilter, TextFilter } from '../parts/filters.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { optionsFrom, Select } from '../parts/select.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { useDebounced } from '../state/hooks.ts'
import { useCustomers } from '../state/lists.ts'
import { servesSeveral } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { suggestionText } from './actions.tsx'
import { ReportDomainPage } from './domain-page.tsx'
import { MailboxPanel } from './reading.tsx'
import { UploadPanel } from './upload.tsx'

const about = 'What other providers see: who sends as your domains, what fails, and whether TLS to you works.'

export function ReportDomainPages() {
  const { id } = useSession().route
  return id === '' ? <List /> : <ReportDomainPage key={id} id={id} />
}

function List() {
  const session = useSession()
  const [changes, setChanges] = useState(0)
  const reload = () => setChanges((count) => count + 1)
  const { customer, unassigned, search = '' } = session.route.params
  const query = { customer_id: customer, unassigned, search: useDebounced(search, 300) }
  const path = apiUrl('/report-domains', query)
  return (
    <Page title="DMARC and TLS reports" about={about}>
      {session.me.customer_id === null && <MailboxPanel onRead={reload} />}
      <div class="filters">
        <TextFilter name="search" label="Name" type="search" />
        <CustomerFilter customers={useCustomers()} />
        {servesSeveral(session) && (
          <Select
            label="Owner"
            none="Any"
            options={optionsFrom({ true: 'Not assigned', false: 'A customer' })}
            value={unassigned}
            onChange={(value) => session.setParams({ unassigned: value })}
          />
        )}
      </div>
      <PagedList key={`${path} ${changes}`} path={path} empty="No reports found.">
        {(domains) => {
          const hasOwners = servesSeveral(session) || domains.some(({ customer_id }) => customer_id === null)
          const columns = [name, hasOwners && owner, latest]
          return <Table label="Reported domains" columns={columns} rows={domains} keyOf={byId} />
        }}
      </PagedList>
      {session.mayAct && <UploadPanel customerId={customer} onDone={reload} />}
    </Page>
  )
}

const name: Column<ReportDomain> = {
  label: 'Domain',
  cell: ({ id, customer_id, name }) => (
    <a href={customer_id === null ? reportDomainHref(id) : domainHref(customer_id, name, 'senders')}>
      {inUnicode(name)}
    </a>
  ),
}

const owner: Column<ReportDomain> = {
  label: 'Customer',
  cell: (domain) =>
    domain.customer_name ?? (
      <>
        <span class="strong tone-warn">Not assigned</span>
        <span class="fact-note">{suggestionText(domain)}</span>
      </>
    ),
}

const latest: Column<ReportDomain> = {
  label: 'Reports up to',
  cell: ({ last_day }) => (last_day === null ? 'No reports' : dateText(last_day)),
}
