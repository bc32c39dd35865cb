import { minuteMs } from '../../../../common/durations.ts'
import type { Incident, Monitor } from '../../api/resources.ts'
import { BackLink } from '../../parts/loading-page.tsx'
import { Badge, StateShape } from '../../parts/mark.tsx'
import { Empty, Failure, Panel, Waiting } from '../../parts/panel.tsx'
import { SettingWarnings } from '../../parts/setting-warnings.tsx'
import { VerdictChips } from '../../parts/votes.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { useFetchMonitor } from '../../state/monitors.ts'
import { incidentsOf, showsCustomers } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { monitorFacts } from '../../text/configuration.ts'
import { targetName } from '../../text/kinds.ts'
import { statusReason } from '../../text/reasons.ts'
import { howLong, moment, timeOf } from '../../text/time.ts'
import { noAlertsMark, timeToAlertExceptions, timeToAlertSentence } from '../../text/time-to-alert.ts'
import { statusMark, statusOf } from '../../text/verdicts.ts'
import { AvailabilityLine } from '../availability-line.tsx'
import { DeliverabilityPanel } from '../domains/domain-list.tsx'
import { EscalationPanel } from '../incidents/escalation.tsx'
import { IncidentCard } from '../incidents/incident-card.tsx'
import { IncidentRow } from '../incidents/incident-row.tsx'
import { MonitorWarnings } from '../warning-list.tsx'
import { LegsPanel } from './legs.tsx'
import { RoutesPanel } from './mail-routes.tsx'
import { MailSystem } from './mail-system.tsx'
import { MaintenanceBadge, MaintenancePanel } from './maintenance.tsx'
import { MonitorActions } from './monitor-actions.tsx'
import { MonitorChart } from './monitor-chart.tsx'
import { ResponderGuidePanel } from './responder-guide.tsx'
import { ResultsTable } from './results-table.tsx'

export function MonitorDetail({ monitor }: { monitor: Monitor }) {
  const { state } = useSession()
  const incidents = incidentsOf(state, monitor.id)
  const open = incidents.find((incident) => incident.resolved_at === null)
  const guide = monitor.kind === 'roundtrip' && <ResponderGuidePanel monitorId={monitor.id} />
  // Until the first reply arrives, the next step is installing the responder, so the guide comes first.
  const isPending = monitor.decision === 'pending'
  return (
    <main class="page">
      <BackLink />
      <MailSystem of={monitor} />
      <MonitorHead monitor={monitor} />
      {open !== undefined && <IncidentCard incident={open} />}
      <PauseNotice monitor={monitor} />
      <NoAlertsNotice monitor={monitor} />
      <SettingWarnings warnings={monitor.warnings} />
      <MonitorWarnings monitor={monitor} />
      {isPending && guide}
      <MonitorChart monitor={monitor} incidents={incidents} />
      <div class="columns">
        <div class="column">
          <ResultsTable monitor={monitor} />
          <MonitorIncidents monitor={monitor} incidents={incidents} />
          {!isPending && guide}
        </div>
        <div class="column column-side">
          {!monitor.pause && (
            <Panel title="Locations" note={monitor.verdicts.length > 1 ? monitor.verdicts.length : undefined}>
              <VerdictChips verdicts={monitor.verdicts} kind={monitor.kind} />
            </Panel>
          )}
          <RoutesPanel monitor={monitor} />
          <DeliverabilityPanel monitor={monitor} />
          <Configuration monitor={monitor} />
          <EscalationPanel monitor={monitor} />
          <MaintenancePanel monitor={monitor} />
          {monitor.kind === 'roundtrip' && <LegsPanel monitor={monitor} />}
        </div>
      </div>
    </main>
  )
}

function PauseNotice({ monitor: { pause } }: { monitor: Monitor }) {
  const now = useNow()
  if (!pause) return null
  return (
    <p class="notice tone-idle" role="note">
      <StateShape shape="pause" />
      Paused by {pause.by} since {moment(pause.since, now)}, until{' '}
      {pause.until === null ? 'resumed manually' : moment(pause.until, now)}.
    </p>
  )
}

function NoAlertsNotice({ monitor }: { monitor: Monitor }) {
  const mark = noAlertsMark(monitor)
  return mark === null ? null : (
    <p class={`notice tone-${mark.tone}`} role="note">
      <StateShape shape={mark.shape} />
      {mark.word}. {mark.meaning}
    </p>
  )
}

function MonitorHead({ monitor }: { monitor: Monitor }) {
  const session = useSession()
  const now = useNow()
  const mark = statusMark(statusOf(monitor), monitor.kind)
  return (
    <header class="head">
      <div class="head-name">
        <h1>{monitor.name}</h1>
        <p class="address">
          {monitor.kind !== 'roundtrip' && <span class="kind">{monitor.kind.toUpperCase()}</span>}
          {targetName(monitor)}
          {showsCustomers(session) && <span class="customer"> · {monitor.customer_name}</span>}
        </p>
        <AvailabilityLine monitor={monitor} />
      </div>
      <div class="head-state">
        <MaintenanceBadge monitor={monitor} /> <Badge mark={mark} />
        <p class="quiet num">
          {monitor.decision_reason === null
            ? mark.meaning
            : statusReason(monitor.decision_reason, monitor.kind)}
          {monitor.decision_since !== null &&
            monitor.incident_id === null &&
            !monitor.pause &&
            ` · since ${moment(monitor.decision_since, now)} ` +
              `(${howLong(now - timeOf(monitor.decision_since))})`}
        </p>
      </div>
      <MonitorActions monitor={monitor} />
    </header>
  )
}

/** Reloads the monitor every minute, because there is no event when a location stops reporting. */
function useMinutely(id: string): void {
  const now = useNow()
  useLoad(useFetchMonitor(id), `${id} ${Math.floor(now / minuteMs)}`)
}

function Configuration({ monitor }: { monitor: Monitor }) {
  useMinutely(monitor.id)
  const now = useNow()
  return (
    <Panel title="Configuration">
      <p class="promise">
        {timeToAlertSentence(monitor)}
        {monitor.detection_bound_now_s !== null && <span class="fact-note">{timeToAlertExceptions}</span>}
      </p>
      <dl class="facts">
        {monitorFacts(monitor, now).map((fact) => (
          <div key={`${fact.term} ${fact.note}`}>
            <dt>{fact.term}</dt>
            <dd>
              {fact.value}
              {fact.note !== null && <span class="fact-note">{fact.note}</span>}
            </dd>
          </div>
        ))}
      </dl>
    </Panel>
  )
}

const monitorIncidentsMax = 50

function MonitorIncidents({ monitor, incidents }: { monitor: Monitor; incidents: readonly Incident[] }) {
  const { api, dispatch } = useSession()
  const [loading, reload] = useLoad(async () => {
    const { items } = await api.list<Incident>(
      `/incidents?monitor_id=${encodeURIComponent(monitor.id)}`,
      monitorIncidentsMax,
    )
    dispatch({ type: 'incidents_loaded', incidents: items })
  }, monitor.id)
  return (
    <Panel title="Incidents" note={incidents.length > 1 ? incidents.length : undefined}>
      {incidents.length === 0 && loading.state === 'ready' && (
        <Empty title="No incidents yet.">
          <p>Outages will be listed here with their cause and duration.</p>
        </Empty>
      )}
      {incidents.length === 0 && loading.state === 'loading' && <Waiting what="incidents" />}
      {loading.state === 'failed' && <Failure sentence={loading.sentence} onRetry={reload} />}
      <ul class="incident-rows">
        {incidents.map((incident) => (
          <IncidentRow key={incident.id} incident={incident} />
        ))}
      </ul>
    </Panel>
  )
}
