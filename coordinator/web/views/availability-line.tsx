/** Uptime over the last 30 days. The line is optional, so it is omitted if loading fails. */
import type { Availability, Monitor } from '../api/resources.ts'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { availabilityText } from '../text/availability.ts'

const meaning =
  'Uptime is a range, because an outage starts and ends somewhere between two tests. It excludes ' +
  'maintenance, pauses, unobserved or unconfirmed time, and time before the first successful test. ' +
  'In an unconfirmed outage every test failed, but there were too few healthy probes to confirm it.'

export function AvailabilityLine({ monitor }: { monitor: Monitor }) {
  const { api, state } = useSession()
  const [loading] = useLoad(
    () => api.get<Availability>(`/monitors/${encodeURIComponent(monitor.id)}/availability`),
    `${monitor.id} ${monitor.incident_id ?? ''} ${state.loads}`,
  )
  if (loading.state !== 'ready') return null
  const { doubt, text, leftOut } = availabilityText(loading.value)
  return (
    <p class="num" title={meaning}>
      {doubt !== null && <span class="tone-unsure strong">{doubt}. </span>}
      {text}
      {leftOut !== null && <span class="quiet"> · {leftOut}</span>}
    </p>
  )
}
