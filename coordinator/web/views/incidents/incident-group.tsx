/** Incidents at one server, which are shown and acknowledged together. */

import { amount, several } from '../../../core/text/numbers.ts'
import type { Incident } from '../../api/resources.ts'
import { LinkedCause } from '../../help/help-link.tsx'
import { incidentHref } from '../../links.ts'
import { Badge } from '../../parts/mark.tsx'
import { ActionError } from '../../parts/panel.tsx'
import { MonitorPath } from '../../path/picture.tsx'
import { useAction, useNow } from '../../state/hooks.ts'
import { acknowledgementFor } from '../../state/incident-groups.ts'
import { isInMaintenance } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { incidentSpan } from '../../text/incidents.ts'
import { standingMark, statusMark } from '../../text/verdicts.ts'
import { WhoKnows } from './who-knows.tsx'

type Of = { incidents: readonly Incident[] }

const customersOf = (incidents: readonly Incident[]) => new Set(incidents.map((one) => one.customer_id)).size

/** `16 monitors of 8 customers at mx.acme.example` */
export function groupTitle(incidents: readonly Incident[]): string {
  const monitors = new Set(incidents.map(({ monitor_id }) => monitor_id)).size
  const customers = customersOf(incidents)
  const whose = customers > 1 ? ` of ${amount(customers)} customers` : ''
  const first = incidents.at(-1)
  return `${several(monitors, 'monitor')}${whose} at ${first?.server_name ?? first?.server}`
}

/** The card of open incidents. */
export function IncidentGroup({ incidents, hasPath }: Of & { hasPath: boolean }) {
  const { me, state } = useSession()
  const now = useNow()
  const first = incidents.at(-1)
  if (first === undefined) return null
  const waiting = incidents.filter((incident) => acknowledgementFor(me, incident).at === null).length
  const isPlanned = isInMaintenance(state, first, now)
  return (
    <article class={`incident tone-${isPlanned ? 'idle' : 'bad'}`}>
      <header class="incident-head">
        <Badge mark={statusMark('down')} />
        {isPlanned && <Badge mark={standingMark('maintenance')} />}
        <h3>{groupTitle(incidents)}</h3>
        <p class="incident-span num">{incidentSpan(first, now)}</p>
      </header>
      <p class="incident-cause">
        <LinkedCause cause={first.cause} />
      </p>
      {hasPath && customersOf(incidents) === 1 && <MonitorPath id={first.monitor_id} isExplained />}
      <Members incidents={incidents} />
      <footer class="incident-foot">
        <div>
          <WhoKnows incidents={incidents} />
          <p class="quiet">
            {waiting === 0 ? 'All acknowledged.' : `${amount(waiting)} not acknowledged yet.`}
          </p>
        </div>
        <AcknowledgeAll incidents={incidents} class="button-primary" />
      </footer>
    </article>
  )
}

export function Members({ incidents }: Of) {
  const { me } = useSession()
  const hasCustomers = customersOf(incidents) > 1
  const byName = incidents.toSorted((a, b) => a.customer_name.localeCompare(b.customer_name))
  return (
    <details>
      <summary>Show the incidents</summary>
      <ul class="group-members">
        {byName.map((incident) => (
          <li key={incident.id}>
            <a class="code" href={incidentHref(incident.id)}>
              {incident.code}
            </a>{' '}
            {hasCustomers && `${incident.customer_name}: `}
            {incident.monitor_name}
            {acknowledgementFor(me, incident).at !== null && <span class="quiet"> · acknowledged</span>}
          </li>
        ))}
      </ul>
    </details>
  )
}

export function AcknowledgeAll({ incidents, class: style }: Of & { class: string }) {
  const { api, dispatch, mayAct, me } = useSession()
  const waiting = incidents.filter((incident) => acknowledgementFor(me, incident).at === null)
  const [doing, acknowledge] = useAction(async () => {
    const ids = waiting.map(({ id }) => id)
    const { data } = await api.send('POST', '/incidents/acknowledge', { ids })
    dispatch({ type: 'incidents_loaded', incidents: data })
  })
  const howMany = `${waiting.length === incidents.length ? 'all ' : ''}${amount(waiting.length)}`
  return (
    <>
      {mayAct && waiting.length > 0 && (
        <button
          type="button"
          class={`button ${style}`}
          disabled={doing.state === 'busy'}
          onClick={acknowledge}
        >
          {incidents.length > 1 ? `Acknowledge ${howMany}` : 'Acknowledge'}
        </button>
      )}
      <ActionError of={[doing]} />
    </>
  )
}
