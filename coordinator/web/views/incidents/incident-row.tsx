import { asSentence } from '../../api/problem.ts'
import type { Incident } from '../../api/resources.ts'
import { incidentHref, monitorHref } from '../../links.ts'
import { StateShape } from '../../parts/mark.tsx'
import { useNow } from '../../state/hooks.ts'
import { correctionText } from '../../text/corrections.ts'
import { endedMark, incidentSpan } from '../../text/incidents.ts'
import { Acknowledgement, useIncidentMarks } from './incident-card.tsx'

/** With `named`, the row includes the monitor's name. */
export function IncidentRow({
  incident,
  named = false,
  customer,
}: {
  incident: Incident
  named?: boolean
  customer?: string | undefined
}) {
  const now = useNow()
  const { mark, maintenance } = useIncidentMarks(incident)
  const shown =
    incident.resolved_at === null ? (maintenance ?? mark) : { ...endedMark(incident), tone: 'idle' }
  return (
    <li class={`incident-row tone-${shown.tone}`}>
      <StateShape shape={shown.shape} />
      <div>
        {named && (
          <h3>
            <a href={monitorHref(incident.monitor_id)}>{incident.monitor_name}</a>{' '}
            <span class="quiet small">{customer}</span>
          </h3>
        )}
        <p>
          <a class="code" href={incidentHref(incident.id)}>
            {incident.code}
          </a>{' '}
          <span class="num">{incidentSpan(incident, now)}</span>
          {maintenance !== null && <> · {maintenance.word}</>}
          {incident.correction !== null && <strong> · {correctionText(incident.correction)}</strong>}
        </p>
        <p class="quiet incident-cause">{incident.cause !== null && asSentence(incident.cause.text)}</p>
        <Acknowledgement incident={incident} />
      </div>
    </li>
  )
}
