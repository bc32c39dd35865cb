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
        Mailscout {version} · <a href="./manual/docs/README.html">Manual</a> ·{' '}
        <a href="./docs">API reference</a>
      </p>
    </section>
  )
}
