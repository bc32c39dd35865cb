/** The one page of a domain or mail system. Its verdicts are above the tabs. */
import { useEffect } from 'preact/hooks'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { SendersTab } from '../../aggregate-reports/senders-tab.tsx'
import type { DomainDetail, Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { customerHref, domainHref, groupHref, withQuery } from '../../links.ts'
import { BackLink, LoadingPage } from '../../parts/loading-page.tsx'
import { Badge, Mark } from '../../parts/mark.tsx'
import { Tabs, useTab } from '../../parts/tabs.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { pageRows, useMonitorsOfDomain } from '../../state/monitors.ts'
import { type Group, servesSeveral, showsCustomers, standingOf } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { authenticationMark, authentications, otherProblems } from '../../text/domains.ts'
import { standingMark } from '../../text/verdicts.ts'
import { DnsTab } from './dns-tab.tsx'
import { HistoryTab } from './history-tab.tsx'
import { StatusTab } from './status-tab.tsx'
import { useChecks } from './subject.ts'

const tabs = [
  { id: '', title: 'Status', View: StatusTab },
  { id: 'dns', title: 'Deliverability', View: DnsTab },
  { id: 'senders', title: 'Senders', View: SendersTab },
  { id: 'history', title: 'History', View: HistoryTab },
] as const

export function DomainPage() {
  const { id, action } = useSession().route
  return action === '' ? <ById id={id} /> : <Named of={{ customer_id: id, group: action }} />
}

/** For a link from a page that knows only the domain's id. */
function ById({ id }: { id: string }) {
  const { api, route } = useSession()
  const [loading, reload] = useLoad(() => api.get(apiUrl('/domains/:id', { id })), id)
  useEffect(() => {
    if (loading.state !== 'ready') return
    const { customer_id, name } = loading.value
    location.replace(withQuery(domainHref(customer_id, name), route.params))
  }, [loading])
  return <LoadingPage what="the domain" loading={loading} onRetry={reload} />
}

function Named({ of }: { of: Group }) {
  const { loading, reload, ...list } = useMonitorsOfDomain(of)
  const checks = useChecks(of, list.monitors)
  const { View } = useTab(tabs)
  if (loading !== null) return <LoadingPage what="the domain" loading={loading} onRetry={reload} />
  const [checked] = checks
  return (
    <main class="page">
      <BackLink />
      <header class="page-head">
        <Title of={of} monitors={list.monitors} />
        {checked.state === 'ready' && checked.value !== null && <Verdicts of={of} domain={checked.value} />}
      </header>
      <Tabs label="Domain" href={groupHref(of)} tabs={tabs} />
      <View of={of} list={list} checks={checks} />
    </main>
  )
}

function Title({ of, monitors }: { of: Group; monitors: readonly Monitor[] }) {
  const session = useSession()
  const [loading] = useLoad(
    () => session.api.get(apiUrl('/customers/:id', { id: of.customer_id })),
    servesSeveral(session) && monitors.length === 0 ? of.customer_id : null,
  )
  const owner = monitors[0]?.customer_name ?? (loading.state === 'ready' ? loading.value.name : null)
  return (
    <div class="title">
      <h1>{inUnicode(of.group)}</h1>
      <Badge mark={standingMark(standingOf(monitors, useNow()))} />
      {showsCustomers(session) && owner !== null && (
        <p>
          <a href={customerHref(of.customer_id)}>{owner}</a>
        </p>
      )}
      {session.mayAct && monitors.length > 0 && monitors.length < pageRows && (
        <p>
          <a
            href={withQuery('#/maintenance-windows/new', {
              customer: of.customer_id,
              monitor: monitors.map(({ id }) => id).join(),
            })}
          >
            Pause alerts for maintenance
          </a>
        </p>
      )}
    </div>
  )
}

function Verdicts({ of, domain }: { of: Group; domain: DomainDetail }) {
  const others = otherProblems(domain)
  return (
    <a class="verdicts" href={domainHref(of.customer_id, of.group, 'dns')}>
      {authentications.map((which) => (
        <span key={which}>
          <span class="fact-note">{which}</span> <Mark mark={authenticationMark(domain, which)} />
        </span>
      ))}
      {others.length > 0 && (
        <span>
          <span class="fact-note">Other problems</span>{' '}
          {others.map((mark) => (
            <Mark key={mark.word} mark={mark} />
          ))}
        </span>
      )}
    </a>
  )
}
