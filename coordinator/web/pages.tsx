/** The dashboard's pages, and who may open each. */

import { AccountPage } from './account/account-page.tsx'
import { PeoplePage } from './account/people-page.tsx'
import type { Me } from './api/resources.ts'
import { LoadingPage } from './parts/loading-page.tsx'
import { Page } from './parts/page.tsx'
import { apiKeys } from './setup/api-keys.tsx'
import { type Collection, CollectionPages } from './setup/collection.tsx'
import { contacts } from './setup/contacts.tsx'
import { customers } from './setup/customers.tsx'
import { FirstRun } from './setup/first-run.tsx'
import { ImportPage } from './setup/import/page.tsx'
import { mailSystems } from './setup/mail-systems.tsx'
import { maintenanceWindows } from './setup/maintenance-windows.tsx'
import { AddMonitor } from './setup/monitors/add-monitor.tsx'
import { FirstMail } from './setup/monitors/first-mail.tsx'
import { MonitorSettings } from './setup/monitors/monitor-settings.tsx'
import { WhoIsAlerted } from './setup/monitors/who-is-alerted.tsx'
import { policies } from './setup/policies.tsx'
import { probes } from './setup/probes.tsx'
import { schedules } from './setup/schedules/schedules.tsx'
import { serviceLevels } from './setup/service-levels.tsx'
import { SettingsPages } from './setup/settings/pages.tsx'
import { statusPages } from './setup/status/status-pages.tsx'
import { TeamPage } from './setup/team.tsx'
import { useMonitor } from './state/monitors.ts'
import { useSession } from './state/session.tsx'
import { AuditLog } from './views/audit-log.tsx'
import { DomainPage } from './views/domains/domain-detail.tsx'
import { DomainList } from './views/domains/domain-list.tsx'
import { IncidentDetail } from './views/incidents/incident-detail.tsx'
import { IncidentList } from './views/incidents/incident-list.tsx'
import { MonitorDetail } from './views/monitors/monitor-detail.tsx'
import { Overview } from './views/overview.tsx'
import { ReportsPage } from './views/reports.tsx'
import { WarningList } from './views/warning-list.tsx'

const everybody = () => true
const operators = (me: Me) => me.customer_id === null
const admins = (me: Me) => operators(me) || me.scope !== 'read'

const ofCollection = <T extends { id: string }>(of: Collection<T>, isFor: (me: Me) => boolean) => ({
  path: of.path,
  title: of.title,
  isFor,
  View: () => <CollectionPages of={of} />,
})

const ofCustomers = [
  ofCollection(customers, operators),
  ofCollection(serviceLevels, operators),
  { path: 'import', title: 'Import', isFor: (me: Me) => me.scope === 'operator', View: ImportPage },
]

/** With only one customer, the customer pages move to the end of Settings, where a provider can add more. */
const tabsFor = (hasOneCustomer: boolean) =>
  Object.entries({
    Monitors: [
      { path: '', title: 'Overview', isFor: everybody, View: Overview },
      { path: 'domains', title: 'Domains', isFor: everybody, View: DomainList },
      ofCollection(mailSystems, everybody),
      ofCollection(maintenanceWindows, everybody),
      ofCollection(statusPages, everybody),
    ],
    Incidents: [
      { path: 'incidents', title: 'Incidents', isFor: everybody, View: IncidentList },
      { path: 'warnings', title: 'Warnings', isFor: everybody, View: WarningList },
    ],
    Reports: [{ path: 'reports', title: 'Reports', isFor: everybody, View: ReportsPage }],
    Alerting: [
      ofCollection(contacts, everybody),
      ofCollection(schedules, everybody),
      ofCollection(policies, everybody),
      { path: 'team', title: 'Team', isFor: operators, View: TeamPage },
    ],
    Customers: hasOneCustomer ? [] : ofCustomers,
    Settings: [
      { path: 'settings', title: 'General', isFor: operators, View: SettingsPages },
      ofCollection(probes, operators),
      { path: 'people', title: 'People', isFor: admins, View: PeoplePage },
      ofCollection(apiKeys, admins),
      { path: 'audit-log', title: 'Audit log', isFor: admins, View: AuditLog },
      { path: 'account', title: 'Your account', isFor: everybody, View: AccountPage },
      ...(hasOneCustomer ? ofCustomers : []),
    ],
  })
const sections = tabsFor(false).flatMap(([, pages]) => pages)

/** A tab leads to the first of its pages that the key may open, and is left out if there is none. */
export function Navigation() {
  const { me, route, hasOneCustomer } = useSession()
  const here = route.collection === 'monitors' ? '' : route.collection
  const offered = tabsFor(hasOneCustomer).map(([name, pages]) => ({
    name,
    pages: pages.filter(({ isFor }) => isFor(me)),
  }))
  const current = offered.find(({ pages }) => pages.some(({ path }) => path === here))
  return (
    <>
      <nav class="sections" aria-label="Main">
        {offered.map(
          ({ name, pages: [first] }) =>
            first && (
              <a key={name} href={`#/${first.path}`} aria-current={name === current?.name || undefined}>
                {name}
              </a>
            ),
        )}
      </nav>
      {current && current.pages.length > 1 && (
        <nav class="sections subsections" aria-label={current.name}>
          {current.pages.map(({ path, title }) => (
            <a
              key={path}
              href={`#/${path}`}
              aria-current={path === here ? (route.id === '' ? 'page' : true) : undefined}
            >
              {title}
            </a>
          ))}
        </nav>
      )}
    </>
  )
}

export function CurrentPage() {
  const { me, route, isFirstRun } = useSession()
  const { collection, id, action } = route
  if (isFirstRun) return <FirstRun />
  if (collection === 'monitors' && id === '') return <Overview />
  if (collection === 'monitors') return id === 'new' ? <AddMonitor /> : <OfMonitor id={id} action={action} />
  if (collection === 'incidents' && id !== '') return <IncidentDetail id={id} />
  if (collection === 'domains' && id !== '') return <DomainPage key={id} id={id} />
  const section = sections.find(({ path }) => path === collection)
  if (section?.isFor(me)) return <section.View />
  return <Page title={section ? 'Your API key does not have access to this page' : 'Page not found'} />
}

const monitorPages = new Map([
  ['settings', MonitorSettings],
  ['woken', WhoIsAlerted],
  ['install', FirstMail],
])

function OfMonitor({ id, action }: { id: string; action: string }) {
  const { monitor, loading, reload } = useMonitor(id)
  if (monitor === undefined) return <LoadingPage what="the monitor" loading={loading} onRetry={reload} />
  const View = monitorPages.get(action) ?? MonitorDetail
  return <View monitor={monitor} />
}
