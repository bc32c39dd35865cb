/** The start page: overall status, open incidents, monitors, probes and recent notifications. */
import { useState } from 'preact/hooks'
import { amount } from '../../core/text/numbers.ts'
import type { Incident } from '../api/resources.ts'
import { StateShape } from '../parts/mark.tsx'
import { Empty, Panel } from '../parts/panel.tsx'
import { NotificationList } from '../parts/sms.tsx'
import { useNow } from '../state/hooks.ts'
import { byServer } from '../state/incident-groups.ts'
import { notificationsInOrder, openIncidents, showsCustomers } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { freshnessSentence, probeSentence, statusSentence, whyUnconfirmed } from '../text/headline.ts'
import { inMaintenance } from '../text/maintenance.ts'
import { statusMark } from '../text/verdicts.ts'
import { IncidentCard } from './incidents/incident-card.tsx'
import { IncidentGroup } from './incidents/incident-group.tsx'
import { IncidentRow } from './incidents/incident-row.tsx'
import { MonitorList } from './monitors/monitor-list.tsx'
import { ProbeList } from './probe-list.tsx'
import { ReadinessList } from './readiness.tsx'

const notificationsShown = 6

export function Overview() {
  const { state } = useSession()
  const notifications = notificationsInOrder(state.notifications.values())
  return (
    <main class="overview">
      <Status />
      <div class="columns">
        <div class="column">
          <OpenIncidents />
          {state.counts.monitors > 0 && <ReadinessList />}
          <MonitorList />
          {/* With no monitors yet, the prompt to add one comes before the readiness list. */}
          {state.counts.monitors === 0 && <ReadinessList />}
        </div>
        <div class="column column-side">
          {state.probes !== null && <ProbeList />}
          <Panel
            title="Notifications"
            note={notifications.length > notificationsShown ? `latest ${notificationsShown}` : undefined}
          >
            {notifications.length === 0 ? (
              <Empty title="No notifications yet.">
                <p>Alerts and recovery notifications appear here as they are sent.</p>
              </Empty>
            ) : (
              <NotificationList notifications={notifications.slice(0, notificationsShown)} />
            )}
          </Panel>
        </div>
      </div>
    </main>
  )
}

/** More cards would push the monitors out of sight; further incidents have a row each. */
const cardsShown = 4
const rowsFirst = 6
const rowsStep = 20

function OpenIncidents() {
  const session = useSession()
  const { state } = session
  const [rowsShown, setRowsShown] = useState(rowsFirst)
  const now = useNow()
  const open = openIncidents(state, now)
  if (open.length === 0) return null
  // An incident that is in maintenance or recovering is not grouped, so that its own card can say so.
  const isFailing = ({ monitor_id }: Incident) => {
    const monitor = state.monitors.get(monitor_id)
    return monitor === undefined || (monitor.recovery === null && !inMaintenance(monitor, now))
  }
  const together = byServer(open, isFailing)
  const groups = together.filter(({ length }) => length > 1)
  const single = together.filter(({ length }) => length === 1).flat()
  const rows = single.slice(cardsShown)
  const left = rows.length - rowsShown
  const orMore = state.moreOpen ? '+' : ''
  const note = open.length > 1 ? `${amount(open.length)}${orMore}` : undefined
  return (
    <>
      <Panel title={open.length === 1 ? 'Open incident' : 'Open incidents'} note={note} class="panel-open">
        <div class="stack">
          {groups.map((group) => (
            <IncidentGroup key={group[0]?.server} incidents={group} />
          ))}
          {single.slice(0, cardsShown).map((incident) => (
            <IncidentCard key={incident.id} incident={incident} />
          ))}
        </div>
      </Panel>
      {rows.length > 0 && (
        <Panel title="More open incidents" note={`${amount(rows.length)}${orMore}`}>
          <ul class="incident-rows">
            {rows.slice(0, rowsShown).map((incident) => (
              <IncidentRow
                key={incident.id}
                incident={incident}
                named
                customer={showsCustomers(session) ? incident.customer_name : undefined}
              />
            ))}
          </ul>
          {left > 0 && (
            <button
              type="button"
              class="button button-wide"
              onClick={() => setRowsShown(rowsShown + rowsStep)}
            >
              Show {Math.min(left, rowsStep)} more ({amount(left)}
              {orMore} left)
            </button>
          )}
          {left <= 0 && state.moreOpen && (
            <p class="quiet">Older open incidents are listed under Incidents.</p>
          )}
        </Panel>
      )}
    </>
  )
}

function Status() {
  const { state } = useSession()
  const now = useNow()
  const [only] = state.monitors.values()
  const sentence = statusSentence(state.counts, now, only)
  const probes = probeSentence(state.probes === null ? null : [...state.probes.values()])
  const facts = [
    sentence.status === 'unconfirmed' ? whyUnconfirmed(openIncidents(state, now)) : null,
    sentence.rest,
  ].filter((fact) => fact !== null)
  // While disconnected, a good status may be out of date.
  const lastKnown = state.link.state !== 'live' && sentence.tone === 'good'
  const text = lastKnown ? `Last known status: ${sentence.text}` : sentence.text
  return (
    <section class={`status tone-${lastKnown ? 'idle' : sentence.tone}`} aria-label="Status">
      <StateShape shape={sentence.status === null ? 'ring' : statusMark(sentence.status).shape} />
      <div>
        <h1>{text}</h1>
        <p class="status-facts">
          {facts.map((fact) => (
            <span key={fact}>{fact}</span>
          ))}
          {probes !== null && (
            <span class={probes.tone === 'good' ? '' : `tone-${probes.tone} strong`}>{probes.text}</span>
          )}
          {state.counts.monitors > 0 && (
            <span class="num">{freshnessSentence(state.lastResultAtMs, now)}</span>
          )}
        </p>
      </div>
    </section>
  )
}
