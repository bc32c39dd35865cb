/** The DNS records and certificates that changed in the day before an incident. */
import { minuteMs } from '../../../../common/durations.ts'
import type { Incident } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { domainByIdHref, monitorHref } from '../../links.ts'
import { useLoad, useRound } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { Values } from '../domains/changes.tsx'

/** Empty without changes. Polls, because the checks triggered by the incident may still find one. */
export function IncidentChanges({ incident }: { incident: Incident }) {
  const { api } = useSession()
  const round = useRound(minuteMs / 4)
  const [loading] = useLoad(
    () =>
      Promise.all([
        api.get(apiUrl('/incidents/:id/domain-changes', { id: incident.id })),
        api.get(apiUrl('/incidents/:id/certificate-changes', { id: incident.id })),
      ]),
    incident.id,
    incident.resolved_at ?? round,
  )
  if (loading.state !== 'ready') return null
  const [{ data: records }, { data: certificates }] = loading.value
  if (records.length + certificates.length === 0) return null
  return (
    <div>
      <h3>Changed just before</h3>
      <ul class="record-rows">
        {records.map((change) => (
          <li key={change.id}>
            <a href={domainByIdHref(change.domain_id, 'history')}>{change.text}</a>
            <Values change={change} />
          </li>
        ))}
        {certificates.map(({ monitor_id, host, text, before, after }) => (
          <li key={`${monitor_id} ${host}`}>
            <a href={monitorHref(monitor_id)}>{text}</a>
            <Values change={{ name: host, before: [before], after: [after] }} />
          </li>
        ))}
      </ul>
    </div>
  )
}
