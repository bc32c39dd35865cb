import { minuteMs } from '../../../../common/durations.ts'
import { labelsOf } from '../../../core/access/identifiers.ts'
import type { Incident, Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { monitorHref } from '../../links.ts'
import { LabelLinks } from '../../parts/labels.tsx'
import { lazy } from '../../parts/lazy.tsx'
import { BackLink } from '../../parts/loading-page.tsx'
import { Badge, MarkNotice, StateShape } from '../../parts/mark.tsx'
import { MonitorPlace } from '../../parts/monitor-place.tsx'
import { OverdueNotice } from '../../parts/overdue.tsx'
import { Empty, Failure, Panel, Waiting } from '../../parts/panel.tsx'
import { SettingWarnings } from '../../parts/setting-warnings.tsx'
import { Tabs, useTab } from '../../parts/tabs.tsx'
import { VerdictChips } from '../../parts/votes.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { useRunningTests } from '../../state/monitor-tests.ts'
import { useFetchMonitor } from '../../state/monitors.ts'
import { incidentsOf } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { monitorFacts } from '../../text/configuration.ts'
import { targetName } from '../../text/kinds.ts'
import { fewerLocationsMark } from '../../text/locations.ts'
import { moment } from '../../text/time.ts'
import { noAlertsMark, timeToAlertExceptions, timeToAlertSentence } from '../../text/time-to-alert.ts'
import { statusMark, statusOf } from '../../text/verdicts.ts'
import { DeliverabilityPanel } from '../domains/deliverability-panel.tsx'
import { EscalationPanel } from '../incidents/escalation.tsx'
import { IncidentCard } from '../incidents/incident-card.tsx'
import { IncidentRow } from '../incidents/incident-row.tsx'
import { ConfirmationPanel, showsConfirmation } from '../incidents/quorum.tsx'
import { MonitorWarnings } from '../open-warnings.tsx'
import { FailurePeriodsPanel } from './failure-periods.tsx'
import { ForwardPanel, needsForward } from './forward-panel.tsx'
import { LegsPanel } from './legs.tsx'
import { RoutesPanel } from './mail-routes.tsx'
import { MaintenanceBadge, MaintenancePanel } from './maintenance.tsx'
import { MonitorActions } from './monitor-actions.tsx'
import { MonitorChart } from './monitor-chart.tsx'
import { MonitorFigures } from './monitor-figures.tsx'
import { QuickOffer } from './quick-offer.tsx'
import { ResponderPanel } from './responder-panel.tsx'
import { ResultsTable } from './results-table.tsx'
import { SendingAddressesPanel } from './sending-addresses.tsx'
import { TimeChanges } from './time-changes.tsx'

const AwaitedTest = lazy('the test', async () => (await import('./awaited-test.tsx')).AwaitedTest)

const tabs = [
  { id: '', title: 'Summary', View: SummaryTab },
  { id: 'tests', title: 'Tests', View: TestsTab },
  { id: 'outages', title: 'Incidents', View: IncidentsTab },
  { id: 'alerts', title: 'Alerts', View: AlertsTab },
  { id: 'setup', title: 'Setup', View: SetupTab },
] as const

export function MonitorDetail({ monitor }: { monitor: Monitor }) {
  useMinutely(monitor.id)
  const tab = useTab(tabs)
  return (
    <main class="page">
      <BackLink />
      <MonitorHead monitor={monitor} />
      <Tabs label="Monitor" href={monitorHref(monitor.id)} tabs={tabs} />
      <tab.View monitor={monitor} />
    </main>
  )
}

function SummaryTab({ monitor }: { monitor: Monitor }) {
  const { incidents } = useIncidents(monitor)
  const open = incidents.find((incident) => incident.resolved_at === null)
  const isAwaiting = monitor.awaits_test || (monitor.decision === 'pending' && !monitor.pause && !open)
  return (
    <>
      {isAwaiting ? <AwaitedTest monitor={monitor} open={open} /> : <Trouble monitor={monitor} open={open} />}
      {monitor.kind === 'forward' && monitor.decision === 'pending' && !monitor.pause && (
        <ForwardPanel monitor={monitor} title="Set up the forward" />
      )}
      <PauseNotice monitor={monitor} />
      <MarkNotice mark={noAlertsMark(monitor)} />
      <MarkNotice mark={fewerLocationsMark(monitor)} />
      <SettingWarnings warnings={monitor.warnings} />
      <MonitorWarnings monitor={monitor} />
      <MonitorFigures monitor={monitor} />
      <MonitorChart monitor={monitor} incidents={incidents} />
    </>
  )
}

function Trouble({ monitor, open }: { monitor: Monitor; open: Incident | undefined }) {
  const isConfirming = showsConfirmation(monitor)
  return (
    <>
      {open !== undefined && <IncidentCard incident={open} hasPath />}
      {isConfirming && <ConfirmationPanel key={monitor.id} monitor={monitor} />}
      {open === undefined && !isConfirming && <OverdueNotice monitors={[monitor]} />}
    </>
  )
}

function TestsTab({ monitor }: { monitor: Monitor }) {
  const running = useRunningTests(monitor)
  const results = useSession().state.results.get(monitor.id) ?? []
  return (
    <>
      {!monitor.pause && monitor.vantages > 1 && (
        <VerdictChips verdicts={monitor.verdicts} kind={monitor.kind} tests={[...results, ...running]} />
      )}
      <ResultsTable monitor={monitor} />
      <div class="halves">
        <RoutesPanel monitor={monitor} />
        <DeliverabilityPanel monitor={monitor} />
        {monitor.kind === 'roundtrip' && <LegsPanel monitor={monitor} />}
      </div>
    </>
  )
}

function AlertsTab({ monitor }: { monitor: Monitor }) {
  const { mayAct } = useSession()
  return (
    <>
      <EscalationPanel monitor={monitor} />
      <div class="halves">
        <Panel
          title="Time to alert"
          tools={mayAct && <a href={`${monitorHref(monitor.id)}/settings?show=speed`}>Change the speed</a>}
        >
          <p>
            {timeToAlertSentence(monitor)}
            {monitor.detection_bound_now_s !== null && <span class="fact-note">{timeToAlertExceptions}</span>}
          </p>
          <QuickOffer monitor={monitor} />
        </Panel>
        <MaintenancePanel monitor={monitor} />
      </div>
      <TimeChanges monitor={monitor} />
    </>
  )
}

function SetupTab({ monitor }: { monitor: Monitor }) {
  return (
    <>
      {needsForward(monitor) && <ForwardPanel monitor={monitor} />}
      <Configuration monitor={monitor} />
      {monitor.kind === 'roundtrip' && <ResponderPanel monitor={monitor} />}
      <SendingAddressesPanel />
    </>
  )
}

function PauseNotice({ monitor: { pause } }: { monitor: Monitor }) {
  const now = useNow()
  if (!pause) return null
  const openEnd = pause.suspended ? 'the suspension is lifted' : 'resumed manually'
  const end = pause.until === null ? openEnd : moment(pause.until, now)
  return (
    <p class="notice tone-idle" role="note">
      <StateShape shape="pause" />
      Paused by {pause.by} since {moment(pause.since, now)}, until {end}.
    </p>
  )
}

function MonitorHead({ monitor }: { monitor: Monitor }) {
  return (
    <header class="page-head">
      <div class="title">
        <h1>{monitor.name}</h1>
        <Badge mark={statusMark(statusOf(monitor), monitor.kind)} />
        <MaintenanceBadge monitor={monitor} />
        <p class="address">
          {monitor.kind !== 'roundtrip' && <span class="kind">{monitor.kind.toUpperCase()}</span>}
          {targetName(monitor)} · <MonitorPlace monitor={monitor} />
        </p>
        <LabelLinks labels={labelsOf(monitor)} />
      </div>
      <MonitorActions monitor={monitor} />
    </header>
  )
}

/** Reloads the monitor every minute, because there is no event when a location stops reporting. */
function useMinutely(id: string): void {
  const now = useNow()
  useLoad(useFetchMonitor(id), id, Math.floor(now / minuteMs))
}

function Configuration({ monitor }: { monitor: Monitor }) {
  const now = useNow()
  return (
    <Panel title="Configuration">
      <dl class="facts halves">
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

function useIncidents(monitor: Monitor) {
  const { api, state, dispatch } = useSession()
  const [loading, reload] = useLoad(
    async () => {
      const { items } = await api.list(apiUrl('/incidents', { monitor_id: monitor.id }), monitorIncidentsMax)
      dispatch({ type: 'incidents_loaded', incidents: items })
    },
    monitor.id,
    state.loads,
  )
  return { incidents: incidentsOf(state, monitor.id), loading, reload }
}

function IncidentsTab({ monitor }: { monitor: Monitor }) {
  return (
    <>
      <IncidentsPanel monitor={monitor} />
      <FailurePeriodsPanel monitor={monitor} />
    </>
  )
}

function IncidentsPanel({ monitor }: { monitor: Monitor }) {
  const { incidents, loading, reload } = useIncidents(monitor)
  return (
    <Panel title="Incidents" note={incidents.length > 1 ? incidents.length : undefined}>
      {incidents.length === 0 && loading.state === 'ready' && (
        <Empty title="No incidents yet.">
          <p>Each will be listed here with its cause and duration.</p>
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
