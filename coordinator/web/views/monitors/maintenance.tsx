/** A monitor's maintenance: a badge while it is active, and the scheduled windows. */
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Badge } from '../../parts/mark.tsx'
import { Failure, Panel } from '../../parts/panel.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { maintenanceMark, nextText, scheduleText } from '../../text/maintenance.ts'
import { timeOf } from '../../text/time.ts'

export function MaintenanceBadge({ monitor }: { monitor: Monitor }) {
  const mark = maintenanceMark(monitor, useNow())
  return mark === null ? null : <Badge mark={mark} />
}

/** Current and future windows, the next one first. */
export function MaintenancePanel({ monitor }: { monitor: Monitor }) {
  const { api, mayAct, state } = useSession()
  const now = useNow()
  const [loading, reload] = useLoad(
    () =>
      api.list(
        apiUrl('/maintenance-windows', { monitor_id: monitor.id }),
        // They are listed newest first, so the next one may be the last.
        Number.POSITIVE_INFINITY,
      ),
    `${monitor.id} ${monitor.maintenance?.id ?? ''}`,
    state.loads,
  )
  if (loading.state === 'loading') return null
  if (loading.state === 'failed') {
    return (
      <Panel title="Maintenance">
        <Failure sentence={loading.sentence} onRetry={reload} />
      </Panel>
    )
  }
  const windows = loading.value.items
    .map((window) => ({ window, next: nextText(window, now) }))
    .filter(({ next }) => next !== null)
    .toSorted((a, b) => timeOf(a.window.next?.starts_at) - timeOf(b.window.next?.starts_at))
  return (
    <Panel
      title="Maintenance"
      tools={
        mayAct && (
          <a href={`#/maintenance-windows/new?customer=${monitor.customer_id}&monitor=${monitor.id}`}>
            Schedule maintenance
          </a>
        )
      }
    >
      {windows.length === 0 && (
        <p class="quiet">None scheduled. During maintenance, tests keep running but no alerts are sent.</p>
      )}
      {windows.length > 0 && (
        <dl class="facts">
          {windows.map(({ window, next }) => (
            <div key={window.id}>
              <dt>
                <a href={`#/maintenance-windows/${window.id}`}>{window.name}</a>
              </dt>
              <dd>
                {scheduleText(window)}
                <span class="fact-note num">{next}</span>
              </dd>
            </div>
          ))}
        </dl>
      )}
    </Panel>
  )
}
