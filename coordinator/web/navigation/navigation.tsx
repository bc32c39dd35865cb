/** The sidebar. On a phone it is a menu, behind one row of tabs. */
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { teamId } from '../../core/access/team.ts'
import { Icon } from '../parts/icon.tsx'
import { useLoad } from '../state/hooks.ts'
import { hasOneHost } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { type InUse, type Section, sectionsFor } from './sections.ts'

const tabsOnPhone = 3

/** `children` go at the end of the sidebar. */
export function Navigation({ children }: { children: ComponentChildren }) {
  const { me, route, isFirstRun } = useSession()
  const [isOpen, setOpen] = useState(false)
  const close = () => setOpen(false)
  useEffect(close, [route.collection, route.id])
  const here = ['monitors', 'groups'].includes(route.collection) ? '' : route.collection
  const inUse = useInUse()
  const sections = isFirstRun ? [] : sectionsFor(me, inUse, here)
  const isCurrent = ({ pages }: Section) => pages.some(({ path }) => path === here)
  const link = (section: Section) => (
    <a
      key={section.name}
      class="section-link"
      href={`#/${section.pages[0]?.path}`}
      aria-current={isCurrent(section) || undefined}
      onClick={close}
    >
      <Icon name={section.icon} />
      {section.name}
    </a>
  )
  return (
    <>
      <nav class="tab-bar" aria-label="Shortcuts">
        {sections.slice(0, tabsOnPhone).map(link)}
        <button type="button" class="section-link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          <Icon name="menu" />
          Menu
        </button>
      </nav>
      <div class={isOpen ? 'menu menu-open' : 'menu'}>
        <nav class="sections" aria-label="Main">
          {sections.map((section) => (
            <div key={section.name}>
              {link(section)}
              {section.pages.length > 1 && (isOpen || isCurrent(section)) && (
                <ul class="section-pages" aria-label={`${section.name} pages`}>
                  {section.pages.map(({ path, title }) => (
                    <li key={path}>
                      <a
                        href={`#/${path}`}
                        aria-current={path === here ? (route.id === '' ? 'page' : true) : undefined}
                        onClick={close}
                      >
                        {title}
                      </a>
                    </li>
                  ))}
                </ul>
              )}
            </div>
          ))}
        </nav>
        {children}
      </div>
    </>
  )
}

function useInUse(): InUse {
  const { api, state, hasOneCustomer } = useSession()
  const [staff] = useLoad(
    () => api.list(`/contacts?customer_id=${teamId}`, 1),
    hasOneCustomer && state.loaded ? String(state.loads) : null,
  )
  const [reporters] = useLoad(() => api.list('/reporters', 1), state.loaded ? String(state.loads) : null)
  const [reported] = useLoad(() => api.list('/report-domains', 1), state.loaded ? String(state.loads) : null)
  return {
    dmarc: reported.state === 'ready' && reported.value.items.length > 0,
    reporters: reporters.state === 'ready' && reporters.value.items.length > 0,
    customers: !hasOneCustomer,
    locations: state.loaded && !hasOneHost(state),
    team: !hasOneCustomer || (staff.state === 'ready' && staff.value.items.length > 0),
  }
}
