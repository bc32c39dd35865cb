import type { ComponentChildren } from 'preact'
import { asSentence } from '../api/problem.ts'
import type { Incident } from '../api/resources.ts'
import { Icon } from '../parts/icon.tsx'
import { useSession } from '../state/session.tsx'
import { causeHelpHref, helpHref, pageHelpHref, topics } from './links.ts'

type Props = { href: string; class?: string; title?: string; children: ComponentChildren }

/** The manual opens beside the dashboard, so that a form keeps what was typed. */
export const HelpLink = (props: Props) => <a {...props} target="_blank" rel="noopener" />

/** For a card, which has no room for a link beside the sentence. */
export const LinkedCause = ({ cause }: { cause: Incident['cause'] }) => (
  <HelpLink class="explained" title="More about this cause" href={causeHelpHref(cause.code)}>
    {asSentence(cause.text)}
  </HelpLink>
)

export function PageHelp() {
  const { route, isFirstRun } = useSession()
  return (
    <aside class="page-help small" aria-label="Help">
      <HelpLink
        title="Help with this page"
        href={isFirstRun ? helpHref(topics.firstRun) : pageHelpHref(route)}
      >
        <Icon name="help" />
        <span>Help with this page</span>
      </HelpLink>
    </aside>
  )
}
