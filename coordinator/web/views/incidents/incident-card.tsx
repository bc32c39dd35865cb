/** An incident as a card: what failed, where, who knows, and the actions. */

import { quorumText } from '../../../core/text/quorum.ts'
import type { Incident } from '../../api/resources.ts'
import { LinkedCause } from '../../help/help-link.tsx'
import { incidentHref, monitorHref } from '../../links.ts'
import { IncidentActions } from '../../parts/incident-actions.tsx'
import { Badge } from '../../parts/mark.tsx'
import { Moment } from '../../parts/time.tsx'
import { MonitorPath } from '../../path/picture.tsx'
import { useNow } from '../../state/hooks.ts'
import { acknowledgementFor } from '../../state/incident-groups.ts'
import { useMonitor } from '../../state/monitors.ts'
import { showsCustomers } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { failingSentence, incidentSpan } from '../../text/incidents.ts'
import { maintenanceMark } from '../../text/maintenance.ts'
import { type Mark, statusMark } from '../../text/verdicts.ts'
import { WhoKnows } from './who-knows.tsx'

/** An incident's current status, based on its monitor. `maintenance` is set only for an open incident. */
export function useIncidentMarks(incident: Incident): {
  mark: Mark
  maintenance: Mark | null
} {
  const now = useNow()
  const { monitor } = useMonitor(incident.monitor_id, incident.resolved_at === null)
  const maintenance =
    monitor === undefined || incident.resolved_at !== null ? null : maintenanceMark(monitor, now)
  return { mark: statusMark(incident.kind, incident.monitor_kind), maintenance }
}

export function IncidentCard({ incident, hasPath = false }: { incident: Incident; hasPath?: boolean }) {
  const session = useSession()
  const now = useNow()
  const { mark, maintenance } = useIncidentMarks(incident)
  return (
    <article class={`incident tone-${(maintenance ?? mark).tone}`}>
      <header class="incident-head">
        <Badge mark={mark} />
        {maintenance !== null && <Badge mark={maintenance} />}
        <h3>
          <a href={monitorHref(incident.monitor_id)}>{incident.monitor_name}</a>{' '}
          {showsCustomers(session) && <span class="quiet small">{incident.customer_name}</span>}
        </h3>
        <p class="incident-span num">{incidentSpan(incident, now)}</p>
        <a class="code" href={incidentHref(incident.id)} aria-label={`Incident ${incident.code}`}>
          {incident.code}
        </a>
      </header>
      <Trouble incident={incident} />
      {hasPath && <MonitorPath id={incident.monitor_id} isExplained />}
      <footer class="incident-foot">
        <div>
          <WhoKnows incidents={[incident]} />
          <Acknowledgement incident={incident} />
        </div>
        <IncidentActions incident={incident} />
      </footer>
    </article>
  )
}

/** Why the incident was opened. */
function Trouble({ incident }: { incident: Incident }) {
  const { cause, vantages, quorum } = incident
  const regions = vantages.filter(({ verdict }) => verdict === 'fail').map(({ region }) => region)
  return (
    <p class="incident-cause">
      {failingSentence(incident)} <LinkedCause cause={cause} />
      {vantages.length > 1 && regions.length > 0 && (
        <span class="quiet">
          {' '}
          Seen from {regions.sort().join(', ')}.{quorum && ` Confirmed when ${quorumText(quorum)}.`}
        </span>
      )}
    </p>
  )
}

export function Acknowledgement({ incident }: { incident: Incident }) {
  const { me } = useSession()
  const { at, by } = acknowledgementFor(me, incident)
  return (
    <p class="quiet">
      {at === null && (incident.resolved_at === null ? 'Not acknowledged yet.' : 'Not acknowledged.')}
      {at !== null && (
        <>
          Acknowledged <Moment time={at} />
          {by !== null && <> by {by}</>}
        </>
      )}
      <OtherSide incident={incident} />
    </p>
  )
}

/** When both the customer's policy and the team's run, each side sees whether the other has acknowledged. */
function OtherSide({ incident: { team, acknowledged_at, acknowledged_by } }: { incident: Incident }) {
  const isOperator = useSession().me.customer_id === null
  if (!team?.alerted_at || acknowledged_by === 'operator') return null
  if (isOperator)
    return acknowledged_at === null ? null : <span class="fact-note">The customer has acknowledged it.</span>
  return (
    <span class="fact-note">
      The operator {team.acknowledged_at === null ? 'was alerted' : 'has acknowledged it'}.
    </span>
  )
}
