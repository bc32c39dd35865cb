/** The incident page: its account, and below that the diagnosis, escalation, votes, timeline and messages. */

import type { Kind } from '../../../../common/monitor-types/kinds.ts'
import type { Incident, IncidentEvent } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { monitorHref } from '../../links.ts'
import { CorrectionNote } from '../../parts/correction.tsx'
import { Fold } from '../../parts/fold.tsx'
import { IncidentActions } from '../../parts/incident-actions.tsx'
import { BackLink, LoadingPage } from '../../parts/loading-page.tsx'
import { Badge } from '../../parts/mark.tsx'
import { Empty, Failure, Panel, Waiting } from '../../parts/panel.tsx'
import { NotificationList } from '../../parts/sms.tsx'
import { VoteChips } from '../../parts/votes.tsx'
import { IncidentUpdates } from '../../setup/status/updates.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { notificationsOf, showsCustomers } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { eventText } from '../../text/events.ts'
import { foldFailedAttempts } from '../../text/failed-attempts.ts'
import { endedMark } from '../../text/incidents.ts'
import { clockTime, dayOf, timeOf } from '../../text/time.ts'
import { AccountPanel } from './account.tsx'
import { DiagnosisPanel } from './diagnosis.tsx'
import { useIncidentMarks } from './incident-card.tsx'
import { IncidentCorrection } from './incident-correction.tsx'
import { LadderPanel } from './ladder.tsx'
import { QuorumPanel } from './quorum.tsx'

export function IncidentDetail({ id }: { id: string }) {
  const { api, state, dispatch } = useSession()
  const incident = state.incidents.get(id)
  const [loading, reload] = useLoad(
    async () => {
      dispatch({
        type: 'incidents_loaded',
        incidents: [await api.get(apiUrl('/incidents/:id', { id }))],
      })
    },
    state.loaded && incident === undefined ? id : null,
  )
  if (incident === undefined) return <LoadingPage what="the incident" loading={loading} onRetry={reload} />
  return <LoadedIncident incident={incident} key={id} />
}

function LoadedIncident({ incident }: { incident: Incident }) {
  const session = useSession()
  const { api, state, dispatch } = session
  const { mark, maintenance } = useIncidentMarks(incident)
  const notifications = notificationsOf(state, incident.id)
  useLoad(async () => {
    const { items } = await api.list(apiUrl('/pages', { incident_id: incident.id }), 100)
    dispatch({ type: 'notifications_loaded', notifications: items })
  }, incident.id)
  return (
    <main class="page">
      <BackLink />
      <header class="head">
        <div class="head-name">
          <h1>
            <a href={monitorHref(incident.monitor_id)}>{incident.monitor_name}</a>
          </h1>
          <p>
            Incident <span class="code">{incident.code}</span>
            {showsCustomers(session) && ` · ${incident.customer_name}`}
          </p>
        </div>
        <div class="head-state">
          {incident.resolved_at === null ? (
            <>
              {maintenance !== null && <Badge mark={maintenance} />} <Badge mark={mark} />
            </>
          ) : (
            <Badge mark={endedMark(incident)} />
          )}
        </div>
        <div class="head-action">
          <IncidentActions incident={incident} />
          <IncidentCorrection incident={incident} />
        </div>
      </header>
      {incident.correction !== null && (
        <div class="notice tone-idle" role="note">
          <CorrectionNote correction={incident.correction} />
        </div>
      )}
      <AccountPanel incident={incident} />
      <DiagnosisPanel incident={incident} />
      <div class="columns">
        <div class="column">
          {incident.resolved_at === null && <LadderPanel incident={incident} />}
          <Panel title="Timeline">
            <Timeline incident={incident} />
          </Panel>
          <IncidentUpdates incident={incident} />
        </div>
        <div class="column column-side">
          <QuorumPanel incident={incident} />
          {notifications.length > 0 && (
            <Fold title={`Notifications (${notifications.length})`}>
              <NotificationList notifications={notifications} />
            </Fold>
          )}
        </div>
      </div>
    </main>
  )
}

const eventsMax = 500

/** The events, oldest first. */
function Timeline({ incident }: { incident: Incident }) {
  const { api, state } = useSession()
  const now = useNow()
  // Every change to the incident or its notifications adds an event, so reload on each.
  const changes = [
    incident.kind,
    incident.cause?.text,
    incident.acknowledged_at,
    incident.resolved_at,
    ...notificationsOf(state, incident.id).map(
      (notification) => notification.id + notification.state + notification.delivery + notification.attempts,
    ),
  ]
  const [loading, reload] = useLoad(
    async () => (await api.list(apiUrl('/incidents/:id/events', { id: incident.id }), eventsMax)).items,
    `${incident.id} ${state.loads} ${changes.join()}`,
  )
  if (loading.state === 'loading') return <Waiting what="the events" />
  if (loading.state === 'failed') return <Failure sentence={loading.sentence} onRetry={reload} />
  const events = foldFailedAttempts(loading.value.toSorted((a, b) => timeOf(a.at) - timeOf(b.at)))
  if (events.length === 0) return <Empty title="No events yet." />
  // The account has the cause, so the events repeat it only if it has changed.
  const isCauseTold = events.every(({ type }) => type !== 'cause_changed' && type !== 'diagnosed')
  const days = new Set(events.map((event) => dayOf(event.at, now)))
  return (
    <ol class="timeline">
      {events.map((event) => (
        <TimelineEvent
          key={event.id}
          event={event}
          showsVotes={incident.quorum === null || !confirms(event)}
          showsText={!(isCauseTold && confirms(event))}
          kind={incident.monitor_kind}
          day={days.size > 1 ? dayOf(event.at, now) : null}
        />
      ))}
    </ol>
  )
}

/** The votes of this event have a panel of their own. */
const confirms = ({ type, detail }: IncidentEvent): boolean =>
  type === 'confirmed' || (type === 'opened' && detail.kind === 'down')

type EventProps = {
  event: IncidentEvent
  showsVotes: boolean
  showsText: boolean
  kind: Kind
  day: string | null
}

function TimelineEvent({ event, showsVotes, showsText, kind, day }: EventProps) {
  const { title, text, votes } = eventText(event, kind)
  return (
    <li>
      <time class="num" dateTime={event.at} title={event.at}>
        {day !== null && <span class="quiet">{day} </span>}
        {clockTime(event.at, true)}
      </time>
      <div>
        <p class="timeline-type">{title}</p>
        {showsText && text !== null && <p class="quiet">{text}</p>}
        {showsVotes && votes.length > 1 && <VoteChips locations={votes} kind={kind} />}
      </div>
    </li>
  )
}
