/** The dashboard's sections and pages: who may open each, and when it is listed. Pure. */
import type { Me } from '../api/resources.ts'
import type { IconName } from '../icons/paths.ts'

/** The parts of Mailscout that an installation may not need. */
export type InUse = Record<'customers' | 'locations' | 'team', boolean>

type PageEntry = {
  path: string
  title: string
  isFor?: (me: Me) => boolean
  isListed?: (inUse: InUse) => boolean
  /** The page from which it is reached. It is then not listed itself. */
  under?: string
}
export type Section = { name: string; icon: IconName; pages: PageEntry[] }

const operators = (me: Me) => me.customer_id === null
const admins = (me: Me) => operators(me) || me.scope !== 'read'
const ofCustomers = { isFor: operators, isListed: ({ customers }: InUse) => customers }

const sections: Section[] = [
  {
    name: 'Monitors',
    icon: 'pulse',
    pages: [
      { path: '', title: 'Overview' },
      { path: 'domains', title: 'Domains' },
      { path: 'dmarc', title: 'DMARC and TLS reports', under: 'domains' },
      { path: 'mail-systems', title: 'Mail systems', under: 'domains' },
      { path: 'reporters', title: 'Mail queues', under: 'domains' },
      { path: 'maintenance-windows', title: 'Maintenance' },
      { path: 'server-windows', title: 'Server maintenance', ...ofCustomers, under: 'maintenance-windows' },
      { path: 'status-pages', title: 'Status pages' },
    ],
  },
  {
    name: 'Incidents',
    icon: 'warning',
    pages: [
      { path: 'incidents', title: 'Incidents' },
      { path: 'warnings', title: 'Warnings' },
    ],
  },
  {
    name: 'Alerts',
    icon: 'bell',
    pages: [
      { path: 'escalation-policies', title: 'Escalation policies' },
      { path: 'contacts', title: 'Contacts' },
      { path: 'schedules', title: 'Schedules' },
      { path: 'drills', title: 'Drills', under: 'escalation-policies' },
      { path: 'team', title: 'On-call team', isFor: operators, isListed: ({ team }) => team },
      { path: 'notifications', title: 'Sent alerts' },
    ],
  },
  {
    name: 'Probes',
    icon: 'globe',
    pages: [
      {
        path: 'probes',
        title: 'Probes and locations',
        isFor: operators,
        isListed: ({ locations }) => locations,
      },
    ],
  },
  { name: 'Monthly reports', icon: 'chart', pages: [{ path: 'reports', title: 'Monthly reports' }] },
  {
    name: 'Customers',
    icon: 'people',
    pages: [
      { path: 'customers', title: 'Customers', ...ofCustomers },
      { path: 'service-levels', title: 'Service levels', ...ofCustomers },
      { path: 'import', title: 'Import', ...ofCustomers, isFor: (me) => me.scope === 'operator' },
    ],
  },
  {
    name: 'Settings',
    icon: 'sliders',
    pages: [
      { path: 'settings', title: 'General', isFor: operators },
      { path: 'people', title: 'Users', isFor: admins },
      { path: 'api-keys', title: 'API keys', isFor: admins },
      { path: 'audit-log', title: 'Audit log', isFor: admins },
      { path: 'deleted', title: 'Deleted', isFor: operators },
      { path: 'account', title: 'Your account' },
      {
        path: 'more',
        title: 'More features',
        isFor: operators,
        isListed: (inUse) => Object.values(inUse).includes(false),
      },
    ],
  },
]

const allPages = sections.flatMap(({ pages }) => pages)

/** The entry of the navigation that stands for a page. */
export const entryOf = (path: string): string =>
  allPages.find((page) => page.path === path)?.under ?? (path === 'monitors' ? '' : path)

/** All that this user can open, listed or not. Those about customers only if there are some. */
export const pagesFor = (me: Me, hasCustomers: boolean): { path: string; title: string }[] =>
  allPages.filter(
    ({ path, isListed }) => mayOpen(me, path) && (hasCustomers || isListed !== ofCustomers.isListed),
  )

export const mayOpen = (me: Me, path: string): boolean =>
  sections.some(({ pages }) => pages.some((page) => page.path === path && (page.isFor?.(me) ?? true)))

/** A page that is not in use is listed while it, or another with the same condition, is open. */
export function sectionsFor(me: Me, inUse: InUse, here: string): Section[] {
  const asked = allPages.find(({ path }) => path === here)?.isListed
  const isShown = ({ path, isListed, under }: PageEntry) =>
    under === undefined && mayOpen(me, path) && (isListed === asked || (isListed?.(inUse) ?? true))
  return sections
    .map((section) => ({ ...section, pages: section.pages.filter(isShown) }))
    .filter(({ pages }) => pages.length > 0)
}
