/** When and why a monitor's time to alert has changed. */
import type { ChangeReason } from '../../../core/monitors/settings/changes.ts'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Panel } from '../../parts/panel.tsx'
import { Moment } from '../../parts/time.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { seconds } from '../../text/time.ts'

const reasons: Record<ChangeReason, string> = {
  edit: 'it was edited',
  locations: 'a location joined or left',
  sending_limit: 'its share of a sending limit changed',
  service_level: 'its service level changed',
  reply_times: 'its usual reply time changed',
  relay: 'its probes began or ceased to use a relay',
  defaults: 'its settings were derived anew',
}

export function TimeChanges({ monitor: { id, etag, overdue_s } }: { monitor: Monitor }) {
  const { api } = useSession()
  const path = apiUrl('/monitors/:id/time-changes', { id, limit: '20' })
  const [loading] = useLoad(() => api.get(path), `${path} ${etag} ${overdue_s}`)
  if (loading.state !== 'ready' || loading.value.data.length === 0) return null
  return (
    <Panel title="Changes of the time to alert">
      <ul class="rows">
        {loading.value.data.map(({ id, at, before_s, after_s, reason }) => (
          <li key={id}>
            <span>
              From {seconds(before_s)} to {seconds(after_s)}, because {reasons[reason]}
            </span>
            <span class="quiet">
              <Moment time={at} />
            </span>
          </li>
        ))}
      </ul>
    </Panel>
  )
}
