/** The sidebar. On a phone it is a menu, behind one row of tabs. */

import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { teamId } from '../../core/access/team.ts'
import { amount } from '../../core/text/numbers.ts'
import { apiUrl } from '../api/routes.ts'
import { HelpLink } from '../help/help-link.tsx'
import { contentsHref } from '../help/links.ts'
import { Icon } from '../parts/icon.tsx'
import { SearchDialog } from '../search/dialog.tsx'
import { useSearchShortcut } from '../search/shortcut.ts'
import { useLoad } from '../state/hooks.ts'
import { hasSeveralProbes } from '../state/probe-summaries.ts'
import { useSession } from '../state/session.tsx'
import type { State } from '../state/state.ts'
import { entryOf, type InUse, type Section, sectionsFor } from './sections.ts'
import { UnwellCount } from './unwell-count.tsx'

const tabsOnPhone = 3

/** `children` go at the end of the sidebar. */
export function Navigation({ children }: { children: ComponentChildren }) {
  const { me, route, state, isFirstRun } = useSession()
  const [isOpen, setOpen] = useState(false)
  const close = () => setOpen(false)
  useEffect(close, [route.collection, route.id])
  const here = entryOf(route.collection)
  const inUse = useInUse()
  const search = useSearchShortcut(!isFirstRun)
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
      {section.pages[0]?.path === 'incidents' && <OpenCount state={state} />}
      {section.pages[0]?.path === 'probes' && <UnwellCount />}
    </a>
  )
  return (
    <>
      <nav class="tab-bar" aria-label="Shortcuts">
        {sections.slice(0, tabsOnPhone).map(link)}
        {!isFirstRun && (
          <button type="button" class="section-link" onClick={search.open}>
            <Icon name="search" />
            Search
          </button>
        )}
        <button type="button" class="section-link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          <Icon name="menu" />
          Menu
        </button>
      </nav>
      <div class={isOpen ? 'menu menu-open' : 'menu'}>
        <nav class="sections" aria-label="Main">
          {!isFirstRun && (
            <button
              type="button"
              class="section-link search-link"
              aria-keyshortcuts="/ Control+K"
              onClick={search.open}
            >
              <Icon name="search" />
              Search <kbd>/</kbd>
            </button>
          )}
          {sections.map((section) => (
            <div key={section.name}>
              {link(section)}
              {section.pages.length > 1 && (isOpen || isCurrent(section)) && (
                <ul class="section-pages" aria-label={`${section.name} pages`}>
                  {section.pages.map(({ path, title }) => (
                    <li key={path}>
                      <a
                        href={`#/${path}`}
                        aria-current={
                          path === here
                            ? route.id === '' && route.collection === here
                              ? 'page'
                              : true
                            : undefined
                        }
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
          <HelpLink class="section-link" href={contentsHref}>
            <Icon name="help" />
            Help
          </HelpLink>
        </nav>
        {children}
      </div>
      {search.isOpen && <SearchDialog onChoose={close} onClose={search.close} />}
    </>
  )
}

function OpenCount({ state }: { state: State }) {
  const open = [...state.incidents.values()].filter(({ resolved_at }) => resolved_at === null).length
  if (open === 0) return null
  return (
    <span class="open-count num">
      {amount(open)}
      {state.moreOpen && '+'}
      <span class="hidden"> open</span>
    </span>
  )
}

function useInUse(): InUse {
  const { api, state, hasOneCustomer } = useSession()
  const [staff] = useLoad(
    () => api.list(apiUrl('/contacts', { customer_id: teamId }), 1),
    hasOneCustomer && state.loaded ? String(state.loads) : null,
  )
  return {
    customers: !hasOneCustomer,
    locations: hasSeveralProbes(state),
    team: !hasOneCustomer || (staff.state === 'ready' && staff.value.items.length > 0),
  }
}
