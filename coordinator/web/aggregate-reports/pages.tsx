/** The list of domains that have DMARC or TLS reports. */
import { useState } from 'preact/hooks'
import type { ReportDomain } from '../../contract/aggregate-reports/domains.ts'
import { dateText } from '../../core/text/dates.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import { reportDomainHref, withQuery } from '../links.ts'
import { CustomerFilter, TextFilter } from '../parts/filters.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { optionsFrom, Select } from '../parts/select.tsx'
import { useDebounced } from '../state/hooks.ts'
import { useCustomers } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { servesSeveral } from './customers.ts'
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
  const reload = () => {
    setChanges((count) => count + 1)
    // The navigation lists this page once there are reports.
    session.reload()
  }
  const { customer, unassigned, search = '' } = session.route.params
  const query = { customer_id: customer, unassigned, search: useDebounced(search, 300) }
  const path = withQuery('/report-domains', query)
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
      <PagedList<ReportDomain> key={`${path} ${changes}`} path={path} empty="No reports found.">
        {(domains) => (
          <ul class="rows">
            {domains.map((domain) => (
              <Row key={domain.id} domain={domain} />
            ))}
          </ul>
        )}
      </PagedList>
      {session.mayAct && <UploadPanel customerId={customer} onDone={reload} />}
    </Page>
  )
}

function Row({ domain: { id, name, customer_name, last_day } }: { domain: ReportDomain }) {
  const session = useSession()
  return (
    <li>
      <div>
        <a class="strong" href={reportDomainHref(id)}>
          {inUnicode(name)}
        </a>{' '}
        {customer_name === null ? (
          <span class="small strong tone-warn">Not assigned</span>
        ) : (
          servesSeveral(session) && <span class="quiet small">{customer_name}</span>
        )}
      </div>
      <span class="quiet small">
        {last_day === null ? 'No reports' : `Reports up to ${dateText(last_day)}`}
      </span>
    </li>
  )
}
