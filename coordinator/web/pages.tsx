/** Chooses the view for the current URL. */

import type { ComponentType } from 'preact'
import { AccountPage } from './account/account-page.tsx'
import { MoreFeatures } from './navigation/more-features.tsx'
import { mayOpen } from './navigation/sections.ts'
import { lazy } from './parts/lazy.tsx'
import { LoadingPage } from './parts/loading-page.tsx'
import { Page } from './parts/page.tsx'
import { apiKeys } from './setup/api-keys.tsx'
import { type Collection, CollectionPages } from './setup/collection.tsx'
import { contacts } from './setup/contacts.tsx'
import { FirstRun } from './setup/first-run.tsx'
import { mailSystems } from './setup/mail-systems.tsx'
import { maintenanceWindows } from './setup/maintenance-windows.tsx'
import { Finish } from './setup/monitors/finish.tsx'
import { MonitorSettings } from './setup/monitors/monitor-settings.tsx'
import { WhoIsAlerted } from './setup/monitors/who-is-alerted.tsx'
import { policies } from './setup/policies.tsx'
import { schedules } from './setup/schedules/schedules.tsx'
import { serviceLevels } from './setup/service-levels.tsx'
import { statusPages } from './setup/status/status-pages.tsx'
import { TeamPage } from './setup/team.tsx'
import { useMonitor } from './state/monitors.ts'
import { useSession } from './state/session.tsx'
import { AuditLog } from './views/audit-log.tsx'
import { IncidentDetail } from './views/incidents/incident-detail.tsx'
import { MonitorDetail } from './views/monitors/monitor-detail.tsx'
import { NotificationsPage } from './views/notifications.tsx'
import { Overview } from './views/overview.tsx'

const AddMonitor = lazy('the page', async () => (await import('./setup/monitors/add-monitor.tsx')).AddMonitor)
const DomainPage = lazy(
  'the domain',
  async () => (await import('./views/domains/domain-page.tsx')).DomainPage,
)
const ImportPage = lazy('the page', async () => (await import('./setup/import/page.tsx')).ImportPage)
const FirstMail = lazy('the page', async () => (await import('./setup/monitors/first-mail.tsx')).FirstMail)
const SettingsPages = lazy(
  'the settings',
  async () => (await import('./setup/settings/pages.tsx')).SettingsPages,
)
const Reporters = lazy('the page', async () => (await import('./reporters/pages.tsx')).ReporterPages)
const ReportDomains = lazy(
  'the page',
  async () => (await import('./aggregate-reports/pages.tsx')).ReportDomainPages,
)
const WarningList = lazy('the page', async () => (await import('./views/warning-list.tsx')).WarningList)
const DomainList = lazy('the page', async () => (await import('./views/domains/domain-list.tsx')).DomainList)
const Customers = lazy('the page', async () => (await import('./customers/pages.tsx')).CustomerPages)
const IncidentList = lazy(
  'the page',
  async () => (await import('./views/incidents/incident-list.tsx')).IncidentList,
)
const MonthlyReportsPage = lazy(
  'the page',
  async () => (await import('./views/monthly-reports.tsx')).MonthlyReportsPage,
)
const ProbePages = lazy('the page', async () => (await import('./views/locations/pages.tsx')).ProbePages)
const PeoplePage = lazy('the page', async () => (await import('./account/people-page.tsx')).PeoplePage)
const Deleted = lazy('the page', async () => (await import('./customers/deleted.tsx')).DeletedPage)
const Drills = lazy('the page', async () => (await import('./drills/pages.tsx')).DrillPages)

const ofCollection = <T extends { id: string }>(of: Collection<T>) =>
  [of.path, () => <CollectionPages of={of} />] as const

const views = new Map<string, ComponentType>([
  ['', Overview],
  ['domains', DomainList],
  ['dmarc', ReportDomains],
  ['reporters', Reporters],
  ['server-windows', () => <CollectionPages of={maintenanceWindows} />],
  ['customers', Customers],
  ['incidents', IncidentList],
  ['warnings', WarningList],
  ['notifications', NotificationsPage],
  ['reports', MonthlyReportsPage],
  ['team', TeamPage],
  ['drills', Drills],
  ['import', ImportPage],
  ['settings', SettingsPages],
  ['people', PeoplePage],
  ['audit-log', AuditLog],
  ['deleted', Deleted],
  ['account', AccountPage],
  ['probes', ProbePages],
  ['more', MoreFeatures],
  ofCollection(mailSystems),
  ofCollection(maintenanceWindows),
  ofCollection(statusPages),
  ofCollection(contacts),
  ofCollection(schedules),
  ofCollection(policies),
  ofCollection(serviceLevels),
  ofCollection(apiKeys),
])

export function CurrentPage() {
  const { me, route, isFirstRun } = useSession()
  const { collection, id, action } = route
  if (isFirstRun) return <FirstRun />
  if (collection === 'monitors' && id === '') return <Overview />
  if (collection === 'monitors') return id === 'new' ? <AddMonitor /> : <OfMonitor id={id} action={action} />
  if (collection === 'incidents' && id !== '') return <IncidentDetail id={id} />
  // `groups` is the name in released links.
  if (['domains', 'groups'].includes(collection) && id !== '') return <DomainPage />
  const View = views.get(collection)
  if (View && mayOpen(me, collection)) return <View />
  return <Page title={View ? 'You do not have access to this page' : 'Page not found'} />
}

const monitorPages = new Map([
  ['settings', MonitorSettings],
  ['woken', WhoIsAlerted],
  ['install', FirstMail],
  ['finish', Finish],
])

function OfMonitor({ id, action }: { id: string; action: string }) {
  const { monitor, loading, reload } = useMonitor(id)
  if (monitor === undefined) return <LoadingPage what="the monitor" loading={loading} onRetry={reload} />
  const View = monitorPages.get(action) ?? MonitorDetail
  return <View monitor={monitor} />
}
