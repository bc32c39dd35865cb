import { minuteMs } from '../../../../common/durations.ts'
import { apiUrl } from '../../api/routes.ts'
import { reportDomainHref, withQuery } from '../../links.ts'
import { CustomerFilter, TextFilter } from '../../parts/filters.tsx'
import { Page, PagedList } from '../../parts/page.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { useDebounced, useRound } from '../../state/hooks.ts'
import { useCustomers } from '../../state/lists.ts'
import { servesSeveral, versionOf } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { DomainTable } from './domain-table.tsx'

const about = 'Whether each domain receives mail, and whether other servers accept what it sends.'

export function DomainList() {
  const session = useSession()
  const { customer, problem, search = '' } = session.route.params
  const query = { customer_id: customer, problem, search: useDebounced(search, 300) }
  const path = apiUrl('/domain-summaries', query)
  const tools = (
    <>
      <a class="button" href={withQuery(reportDomainHref(''), { customer })}>
        DMARC and TLS reports
      </a>
      <a class="button" href={withQuery('#/mail-systems', { customer })}>
        Mail systems
      </a>
    </>
  )
  return (
    <Page title="Domains" about={about} tools={tools}>
      <div class="filters">
        <TextFilter name="search" label="Name" type="search" />
        <CustomerFilter customers={useCustomers()} />
        <Select
          label="Status"
          none="Any"
          options={optionsFrom({ true: 'With a problem', false: 'Without' })}
          value={problem}
          onChange={(value) => session.setParams({ problem: value })}
        />
      </div>
      <PagedList
        key={path}
        path={path}
        pageSize={100}
        version={`${versionOf(session.state)} ${useRound(minuteMs)}`}
        empty="No domains found."
      >
        {(domains, isPartial) => (
          <DomainTable domains={domains} isPartial={isPartial} withCustomer={servesSeveral(session)} />
        )}
      </PagedList>
    </Page>
  )
}
