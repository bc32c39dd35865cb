import type { ComponentChildren } from 'preact'
import { Icon } from '../parts/icon.tsx'
import { useSession } from '../state/session.tsx'
import { causeHelpHref, helpHref, pageHelpHref, topics } from './links.ts'

type Props = { href: string; class?: string; children: ComponentChildren }

/** The manual opens beside the dashboard, so that a form keeps what was typed. */
export const HelpLink = (props: Props) => <a {...props} target="_blank" rel="noopener" />

export const CauseHelp = ({ code }: { code: string | null }) => (
  <HelpLink href={causeHelpHref(code)}>More about this cause</HelpLink>
)

export function PageHelp() {
  const { route, isFirstRun } = useSession()
  return (
    <aside class="page-help small" aria-label="Help">
      <HelpLink href={isFirstRun ? helpHref(topics.firstRun) : pageHelpHref(route)}>
        <Icon name="help" />
        Help with this page
      </HelpLink>
    </aside>
  )
}
