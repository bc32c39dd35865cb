import { minuteMs } from '../../../../common/durations.ts'
import { sendsMail } from '../../../../common/monitor-types/kinds.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Domain, List, Monitor } from '../../api/resources.ts'
import { domainHref, withQuery } from '../../links.ts'
import { CustomerFilter, TextFilter } from '../../parts/filters.tsx'
import { Mark } from '../../parts/mark.tsx'
import { Page, PagedList } from '../../parts/page.tsx'
import { Panel } from '../../parts/panel.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { useDebounced, useLoad, useNow } from '../../state/hooks.ts'
import { useCustomers } from '../../state/lists.ts'
import { showsCustomers } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { domainMark, isTrouble } from '../../text/domains.ts'
import { CheckSummary } from './checks.tsx'

const about = 'Whether other servers accept the mail of each domain with a round-trip or mailbox monitor.'

export function DomainList() {
  const session = useSession()
  const { customer, bad, search = '' } = session.route.params
  const path = withQuery('/domains', { customer_id: customer, bad, search: useDebounced(search, 300) })
  return (
    <Page title="Domains" about={about}>
      <div class="filters">
        <TextFilter name="search" label="Name" type="search" />
        <CustomerFilter customers={useCustomers()} />
        <Select
          label="Status"
          none="Any"
          options={optionsFrom({ true: 'With a problem', false: 'Without' })}
          value={bad}
          onChange={(value) => session.setParams({ bad: value })}
        />
      </div>
      <PagedList<Domain> key={path} path={path} pageSize={100} empty="No domains found.">
        {(domains) => (
          <ul class="rows">
            {domains.map((domain) => (
              <li key={domain.id} class="domain-state">
                <div>
                  <a class="strong" href={domainHref(domain.id)}>
                    {inUnicode(domain.name)}
                  </a>{' '}
                  {showsCustomers(session) && <span class="quiet small">{domain.customer_name}</span>}
                </div>
                {isTrouble(domain) ? (
                  <CheckSummary summary={domain.summary.filter(isTrouble)} />
                ) : (
                  <Mark mark={domainMark(domain)} />
                )}
              </li>
            ))}
          </ul>
        )}
      </PagedList>
    </Page>
  )
}

export function DeliverabilityPanel({ monitor }: { monitor: Monitor }) {
  const { api } = useSession()
  const round = Math.floor(useNow() / minuteMs)
  const [loading] = useLoad(
    () => api.get<List<Domain>>(withQuery('/domains', { monitor_id: monitor.id })),
    sendsMail(monitor.kind) ? `${monitor.id} ${monitor.notices.length} ${round}` : null,
  )
  const [domain] = sendsMail(monitor.kind) && loading.state === 'ready' ? loading.value.data : []
  if (domain === undefined) return null
  return (
    <Panel title="Deliverability" tools={<a href={domainHref(domain.id)}>{inUnicode(domain.name)}</a>}>
      <div class="stack domain-state">
        <Mark mark={domainMark(domain)} />
        {domain.summary.length > 0 && <CheckSummary summary={domain.summary} />}
      </div>
    </Panel>
  )
}
