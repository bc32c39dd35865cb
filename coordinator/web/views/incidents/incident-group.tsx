/** Open incidents at one server, which are acknowledged together. */

import { amount, several } from '../../../core/text/numbers.ts'
import { asSentence } from '../../api/problem.ts'
import type { Incident } from '../../api/resources.ts'
import { incidentHref } from '../../links.ts'
import { Badge } from '../../parts/mark.tsx'
import { ActionError } from '../../parts/panel.tsx'
import { MonitorPath } from '../../path/picture.tsx'
import { useAction, useNow } from '../../state/hooks.ts'
import { acknowledgementFor } from '../../state/incident-groups.ts'
import { useSession } from '../../state/session.tsx'
import { incidentSpan } from '../../text/incidents.ts'
import { statusMark } from '../../text/verdicts.ts'
import { WhoKnows } from './who-knows.tsx'

export function IncidentGroup({ incidents, hasPath }: { incidents: readonly Incident[]; hasPath: boolean }) {
  const { api, dispatch, mayAct, me } = useSession()
  const now = useNow()
  const waiting = incidents.filter((incident) => acknowledgementFor(me, incident).at === null)
  const [doing, acknowledge] = useAction(async () => {
    const ids = waiting.map(({ id }) => id)
    const { data } = await api.send<{ data: Incident[] }>('POST', '/incidents/acknowledge', { ids })
    dispatch({ type: 'incidents_loaded', incidents: data })
  })
  const first = incidents.at(-1)
  if (first === undefined) return null
  const customers = new Set(incidents.map(({ customer_id }) => customer_id)).size
  const byName = incidents.toSorted((a, b) => a.customer_name.localeCompare(b.customer_name))
  return (
    <article class="incident tone-bad">
      <header class="incident-head">
        <Badge mark={statusMark('down')} />
        <h3>
          {several(incidents.length, 'monitor')}
          {customers > 1 && ` of ${amount(customers)} customers`} at {first.server_name ?? first.server}
        </h3>
        <p class="incident-span num">{incidentSpan(first, now)}</p>
      </header>
      <p class="incident-cause">{asSentence(first.cause.text)}</p>
      {hasPath && customers === 1 && <MonitorPath id={first.monitor_id} isExplained />}
      <details>
        <summary>Show the incidents</summary>
        <ul class="group-members">
          {byName.map((incident) => (
            <li key={incident.id}>
              <a class="code" href={incidentHref(incident.id)}>
                {incident.code}
              </a>{' '}
              {customers > 1 && `${incident.customer_name}: `}
              {incident.monitor_name}
              {!waiting.includes(incident) && <span class="quiet"> · acknowledged</span>}
            </li>
          ))}
        </ul>
      </details>
      <footer class="incident-foot">
        <div>
          <WhoKnows incidents={incidents} />
          <p class="quiet">
            {waiting.length === 0 ? 'All acknowledged.' : `${amount(waiting.length)} not acknowledged yet.`}
          </p>
        </div>
        {mayAct && waiting.length > 0 && (
          <button
            type="button"
            class="button button-primary"
            disabled={doing.state === 'busy'}
            onClick={acknowledge}
          >
            Acknowledge {waiting.length === incidents.length ? 'all ' : ''}
            {amount(waiting.length)}
          </button>
        )}
        <ActionError of={[doing]} />
      </footer>
    </article>
  )
}
