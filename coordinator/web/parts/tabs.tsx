import { withQuery } from '../links.ts'
import { useSession } from '../state/session.tsx'

type Tab = { id: string; title: string }

/** The tab that the URL names, or else the first. */
export function useTab<Tabs extends readonly [Tab, ...Tab[]]>(tabs: Tabs): Tabs[number] {
  const { tab } = useSession().route.params
  return tabs.find(({ id }) => id === tab) ?? tabs[0]
}

type Props = { label: string; href: string; tabs: readonly [Tab, ...Tab[]] }

/** `href` is that of the page. */
export function Tabs({ label, href, tabs }: Props) {
  const { params } = useSession().route
  const current = useTab(tabs)
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(({ id, title }) => (
        <a
          key={id}
          href={withQuery(href, { ...params, tab: id })}
          aria-current={id === current.id ? 'page' : undefined}
        >
          {title}
        </a>
      ))}
    </nav>
  )
}
