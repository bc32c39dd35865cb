/** Below an incident's account: where mail is stuck, what still works, and what to do. */
import { misleadsAbout } from '../../../core/incidents/steps.ts'
import { hasPassedDuring, partName } from '../../../core/monitors/mail-system.ts'
import type { Incident, Monitor } from '../../api/resources.ts'
import { HelpLink } from '../../help/help-link.tsx'
import { causeHelpHref } from '../../help/links.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { isPassing } from '../../path/mail-path.ts'
import { MonitorPath } from '../../path/picture.tsx'
import { useGroup, useMonitor } from '../../state/monitors.ts'
import { placeMeaning } from '../../text/failure-stages.ts'
import { timeOf } from '../../text/time.ts'
import { TestNow } from '../monitors/monitor-actions.tsx'
import { IncidentChanges } from './incident-changes.tsx'

export function DiagnosisPanel({ incident }: { incident: Incident }) {
  const { cause, diagnosis, monitor_id, monitor_kind } = incident
  const isOpen = incident.resolved_at === null
  const { monitor } = useMonitor(monitor_id, isOpen)
  const response = diagnosis?.source === 'reporter' ? diagnosis.response : null
  return (
    <section class="panel stack diagnosis" aria-label="Diagnosis">
      {response !== null && !cause.text.includes(response) && <samp>{response}</samp>}
      {diagnosis === null && cause.place !== null && (
        <p class="quiet">{placeMeaning(cause.place, monitor_kind)}</p>
      )}
      {isOpen && monitor && <StillWorks incident={incident} monitor={monitor} />}
      {isOpen && diagnosis && (
        <p>
          <strong>What to do:</strong> {diagnosis.advice}
        </p>
      )}
      <p>
        <HelpLink href={causeHelpHref(cause.code)}>More about this cause</HelpLink>
      </p>
      {isOpen && <MonitorPath id={monitor_id} isExplained />}
      <IncidentChanges incident={incident} />
      {diagnosis?.log_command && <CopyBlock label="Find it in the mail log" text={diagnosis.log_command} />}
      {isOpen && monitor && (
        <div class="actions">
          <TestNow monitor={monitor} isPrimary={false} />
        </div>
      )}
    </section>
  )
}

/** Only monitors that have passed a test since the outage began, as in the alert. */
function StillWorks({ incident, monitor }: { incident: Incident; monitor: Monitor }) {
  const { monitors } = useGroup(monitor)
  const outage = { since_ms: timeOf(incident.since_at), down_ms: timeOf(incident.opened_at) }
  const passedMs = ({ verdicts }: Monitor) =>
    Math.max(
      0,
      ...verdicts.flatMap(({ verdict, at }) => (['pass', 'slow'].includes(verdict) ? timeOf(at) : [])),
    )
  const names = monitors
    .filter((other) => other.id !== monitor.id && isPassing(other))
    .filter((other) => hasPassedDuring({ passed_ms: passedMs(other) }, outage))
    .filter((other) => !misleadsAbout(incident.diagnosis?.suspects ?? [], monitor, other))
    .map((other) => partName(monitor.group, other, monitors))
  if (names.length === 0) return null
  return (
    <p>
      <strong>Still works:</strong> {names.join(', ')}.
    </p>
  )
}
