/** The current and coming maintenance windows that cover any of a domain's monitors, the next one first. */
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Failure } from '../../parts/panel.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { coveredText, nextText } from '../../text/maintenance.ts'
import { timeOf } from '../../text/time.ts'

type Props = { customerId: string; monitors: readonly Monitor[] }

export function ComingMaintenance({ customerId, monitors }: Props) {
  const { api, state } = useSession()
  const now = useNow()
  const path = apiUrl('/maintenance-windows', { customer_id: customerId })
  const [loading, reload] = useLoad(
    // They are listed newest first, so the next one may be the last.
    () => api.list(path, Number.POSITIVE_INFINITY),
    path,
    `${state.loads} ${monitors.map(({ maintenance }) => maintenance?.id)}`,
  )
  if (loading.state === 'failed') return <Failure sentence={loading.sentence} onRetry={reload} />
  if (loading.state !== 'ready') return null
  return loading.value.items
    .filter((window) => nextText(window, now) !== null)
    .filter(({ monitor_ids }) => monitors.some(({ id }) => monitor_ids?.includes(id) ?? true))
    .toSorted((a, b) => timeOf(a.next?.starts_at) - timeOf(b.next?.starts_at))
    .map((window) => (
      <p key={window.id} class="notice tone-idle">
        <span>
          Maintenance: <a href={`#/maintenance-windows/${window.id}`}>{window.name}</a> ·{' '}
          {nextText(window, now)} · {coveredText(window)}
        </span>
      </p>
    ))
}
