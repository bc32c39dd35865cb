/** Which pages there are, and for whom. */
import { useEffect, useRef } from 'preact/hooks'
import type { Me } from './api/resources.ts'
import { LoadingPage } from './parts/loading-page.tsx'
import { Page } from './parts/page.tsx'
import { AddMonitor } from './setup/add-monitor.tsx'
import { apiKeys } from './setup/api-keys.tsx'
import { type Collection, CollectionPages } from './setup/collection.tsx'
import { contacts } from './setup/contacts.tsx'
import { customers } from './setup/customers.tsx'
import { FirstMail } from './setup/first-mail.tsx'
import { mailSystems } from './setup/mail-systems.tsx'
import { maintenanceWindows } from './setup/maintenance-windows.tsx'
import { MonitorSettings } from './setup/monitor-settings.tsx'
import { policies } from './setup/policies.tsx'
import { probes } from './setup/probes.tsx'
import { serviceLevels } from './setup/service-levels.tsx'
import { WhoIsWoken } from './setup/who-is-woken.tsx'
import { useMonitor } from './state/monitors.ts'
import { useSession } from './state/session.tsx'
import { AuditLog } from './views/audit-log.tsx'
import { IncidentDetail } from './views/incident-detail.tsx'
import { IncidentList } from './views/incident-list.tsx'
import { MonitorDetail } from './views/monitor-detail.tsx'
import { Overview } from './views/overview.tsx'

const everybody = () => true
const operators = (me: Me) => me.customer_id === null
const admins = (me: Me) => operators(me) || me.scope !== 'read'

const ofCollection = <T extends { id: string; name: string | null }>(
  of: Collection<T>,
  isFor: (me: Me) => boolean,
) => ({
  path: of.path,
  title: of.title,
  isFor,
  View: () => <CollectionPages of={of} />,
})

const sections = [
  { path: '', title: 'Overview', isFor: everybody, View: Overview },
  { path: 'incidents', title: 'Incidents', isFor: everybody, View: IncidentList },
  ofCollection(maintenanceWindows, everybody),
  ofCollection(contacts, everybody),
  ofCollection(policies, everybody),
  ofCollection(mailSystems, everybody),
  ofCollection(customers, operators),
  ofCollection(serviceLevels, operators),
  ofCollection(probes, operators),
  ofCollection(apiKeys, admins),
  { path: 'audit-log', title: 'Log', isFor: admins, View: AuditLog },
]

export function Navigation() {
  const { me, route } = useSession()
  // On a phone they do not all fit.
  const bar = useRef<HTMLElement>(null)
  useEffect(() => {
    const left = bar.current?.querySelector<HTMLElement>('[aria-current]')?.offsetLeft ?? 0
    bar.current?.scrollTo(left - innerWidth / 3, 0)
  }, [route.collection])
  return (
    <nav ref={bar} class="sections" aria-label="Pages">
      {sections
        .filter(({ isFor }) => isFor(me))
        .map(({ path, title }) => (
          <a key={path} href={`#/${path}`} aria-current={route.collection === path ? 'page' : undefined}>
            {title}
          </a>
        ))}
    </nav>
  )
}

export function CurrentPage() {
  const { me, route } = useSession()
  const { collection, id, action } = route
  if (collection === 'monitors' && id === '') return <Overview />
  if (collection === 'monitors') return id === 'new' ? <AddMonitor /> : <OfMonitor id={id} action={action} />
  if (collection === 'incidents' && id !== '') return <IncidentDetail id={id} />
  const section = sections.find(({ path }) => path === collection)
  if (section?.isFor(me)) return <section.View />
  return <Page title={section ? 'Your key does not open this page' : 'There is no such page'} />
}

const monitorPages = new Map([
  ['settings', MonitorSettings],
  ['woken', WhoIsWoken],
  ['install', FirstMail],
])

function OfMonitor({ id, action }: { id: string; action: string }) {
  const { monitor, loading, reload } = useMonitor(id)
  if (monitor === undefined) return <LoadingPage what="the monitor" loading={loading} onRetry={reload} />
  const View = monitorPages.get(action) ?? MonitorDetail
  return <View monitor={monitor} />
}
