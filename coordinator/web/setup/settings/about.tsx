import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { useReadiness } from '../../views/readiness.tsx'

/** The version, the latest backup, and where the manual is. */
export function About() {
  const { api } = useSession()
  const [me] = useLoad(() => api.get('/me'), '')
  const version = me.state === 'ready' ? me.value.version : ''
  const backups = useReadiness().readiness?.items.find(({ id }) => id === 'backups')
  return (
    <section class="quiet stack" aria-label="About">
      {backups && (
        <p>
          {backups.title}: {backups.finding}
        </p>
      )}
      <p>
        Mailscout {version} · <a href="./manual/docs/README.html">Manual</a> ·{' '}
        <a href="./docs">API reference</a>
      </p>
    </section>
  )
}
