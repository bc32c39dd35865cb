/** Chooses the view for the current URL. */

import type { ComponentType } from 'preact'
import { AccountPage } from './account/account-page.tsx'
import { MoreFeatures } from './navigation/more-features.tsx'
import { mayOpen } from './navigation/sections.ts'
import { lazy } from './parts/lazy.tsx'
import { LoadingPage } from './parts/loading-page.tsx'
import { Page } from './parts/page.tsx'
import { FirstRun } from './setup/first-run.tsx'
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

const SetupPages = lazy('the page', async () => (await import('./setup/pages.tsx')).SetupPages)
const Finish = lazy('the page', async () => (await import('./setup/monitors/finish.tsx')).Finish)
const MonitorSettings = lazy(
  'the form',
  async () => (await import('./setup/monitors/monitor-settings.tsx')).MonitorSettings,
)
const WhoIsAlerted = lazy(
  'the page',
  async () => (await import('./setup/monitors/who-is-alerted.tsx')).WhoIsAlerted,
)

const setupPaths = [
  'mail-systems',
  'maintenance-windows',
  'server-windows',
  'status-pages',
  'contacts',
  'schedules',
  'escalation-policies',
  'team',
  'service-levels',
  'api-keys',
]

const views = new Map<string, ComponentType>([
  ['', Overview],
  ['domains', DomainList],
  ['dmarc', ReportDomains],
  ['reporters', Reporters],
  ['customers', Customers],
  ['incidents', IncidentList],
  ['warnings', WarningList],
  ['notifications', NotificationsPage],
  ['reports', MonthlyReportsPage],
  ['drills', Drills],
  ['import', ImportPage],
  ['settings', SettingsPages],
  ['people', PeoplePage],
  ['audit-log', AuditLog],
  ['deleted', Deleted],
  ['account', AccountPage],
  ['probes', ProbePages],
  ['more', MoreFeatures],
  ...setupPaths.map((path) => [path, SetupPages] as const),
])

export function CurrentPage() {
  const { me, route, isFirstRun } = useSession()
  const { collection, id, action } = route
  if (isFirstRun) return <FirstRun />
  if (collection === 'monitors' && id === '') return <Overview />
  if (collection === 'monitors') return id === 'new' ? <AddMonitor /> : <OfMonitor id={id} action={action} />
  if (collection === 'incidents' && id !== '') return <IncidentDetail id={id} />
  if (collection === 'domains' && id !== '') return <DomainPage />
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
