import { HelpLink } from '../../help/help-link.tsx'
import { contentsHref } from '../../help/links.ts'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

/** The version, and where the manual is. */
export function About() {
  const { api } = useSession()
  const [me] = useLoad(() => api.get('/me'), '')
  const version = me.state === 'ready' ? me.value.version : ''
  return (
    <section class="quiet stack" aria-label="About">
      <p>
        Mailscout {version} · <HelpLink href={contentsHref}>Manual</HelpLink> ·{' '}
        <a href="./docs">API reference</a>
      </p>
    </section>
  )
}
