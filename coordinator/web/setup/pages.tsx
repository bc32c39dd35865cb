/** The lists and forms that set things up. They load together, when the first of them is opened. */
import type { ComponentType } from 'preact'
import { useSession } from '../state/session.tsx'
import { apiKeys } from './api-keys.tsx'
import { type Collection, CollectionPages } from './collection.tsx'
import { contacts } from './contacts.tsx'
import { mailSystems } from './mail-systems.tsx'
import { maintenanceWindows } from './maintenance-windows.tsx'
import { policies } from './policies/policies.tsx'
import { schedules } from './schedules/schedules.tsx'
import { serviceLevels } from './service-levels.tsx'
import { statusPages } from './status/status-pages.tsx'
import { TeamPage } from './team.tsx'

const ofCollection = <T extends { id: string }>(of: Collection<T>) =>
  [of.path, () => <CollectionPages of={of} />] as const

const views = new Map<string, ComponentType>([
  ['server-windows', () => <CollectionPages of={maintenanceWindows} />],
  ['team', TeamPage],
  ofCollection(mailSystems),
  ofCollection(maintenanceWindows),
  ofCollection(statusPages),
  ofCollection(contacts),
  ofCollection(schedules),
  ofCollection(policies),
  ofCollection(serviceLevels),
  ofCollection(apiKeys),
])

export function SetupPages() {
  const View = views.get(useSession().route.collection)
  return View ? <View /> : null
}
