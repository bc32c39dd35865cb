/** A monitor's key figures, above the bar of its recent tests. */

import { calendarDay } from '../../../../common/durations.ts'
import { measured, several } from '../../../core/text/numbers.ts'
import { lossPercent } from '../../../core/text/uptime.ts'
import type { Availability, Monitor } from '../../api/resources.ts'
import { failurePeriodsHref } from '../../links.ts'
import { TestBar } from '../../parts/test-bar.tsx'
import { useNow } from '../../state/hooks.ts'
import { latencyOf } from '../../state/monitor-order.ts'
import { useSummaries } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'
import { availabilityText, uptimeFigure } from '../../text/availability.ts'
import { labels, textForKind } from '../../text/kinds.ts'
import { failingFromMark, hasLocations } from '../../text/locations.ts'
import { statusReason } from '../../text/reasons.ts'
import { isOfEarlierTarget } from '../../text/results.ts'
import { ago, howLong, seconds, timeOf } from '../../text/time.ts'
import { statusMark, statusOf } from '../../text/verdicts.ts'

export function MonitorFigures({ monitor }: { monitor: Monitor }) {
  const { kind, pause } = monitor
  const now = useNow()
  const summary = useSummaries([monitor]).get(monitor.id)
  const incident = useSession().state.incidents.get(monitor.incident_id ?? '')
  const since = pause?.since ?? incident?.outage?.started_at ?? incident?.since_at ?? monitor.decision_since
  const failingFrom = monitor.decision === 'partial' ? failingFromMark(monitor) : null
  const lastTest = summary?.recent_tests.findLast((test) => !isOfEarlierTarget(monitor, test))
  return (
    <section class="panel stack" aria-label="Key figures">
      <dl class="key-figures">
        <div>
          <dt>{statusMark(statusOf(monitor)).word} for</dt>
          <dd>{howLong(Math.max(0, now - timeOf(since)))}</dd>
          <dd>{failingFrom?.word ?? statusReason(monitor.decision_reason, kind)}</dd>
        </div>
        <div>
          <dt>Uptime, 30 d</dt>
          <dd>{uptimeFigure(summary?.uptime)}</dd>
          {summary?.uptime && <UptimeDetail id={monitor.id} uptime={summary.uptime} />}
          {summary?.uptime && <LostMail id={monitor.id} uptime={summary.uptime} />}
        </div>
        <div>
          <dt>{textForKind(labels.duration, kind)}</dt>
          <dd>{measured(latencyOf(monitor))}</dd>
          <dd>
            Tested every {seconds(monitor.period_s)}
            {lastTest && `, last ${ago(lastTest.started_at, now)}`}
          </dd>
        </div>
      </dl>
      {!hasLocations(monitor) && <TestBar monitor={monitor} summary={summary} />}
      <CertificateExpiry monitor={monitor} />
    </section>
  )
}

/** Of the certificate that expires first. */
function CertificateExpiry({ monitor: { certificates } }: { monitor: Monitor }) {
  const now = useNow()
  const [first] = certificates.toSorted((a, b) => timeOf(a.valid_until) - timeOf(b.valid_until))
  if (first === undefined) return null
  const untilMs = timeOf(first.valid_until)
  return (
    <p class="quiet small">
      The certificate of {first.host} {untilMs < now ? 'expired' : 'expires'} on {calendarDay(untilMs)}.
    </p>
  )
}

function UptimeDetail({ id, uptime }: { id: string; uptime: Availability }) {
  const { doubt, text, leftOut } = availabilityText(uptime)
  return (
    <dd>
      {doubt !== null && (
        <p class="tone-unsure strong">
          {doubt}. <a href={failurePeriodsHref(id)}>Show when</a>
        </p>
      )}
      <details>
        <summary>{several(uptime.outages, 'outage')}</summary>
        {text}
        {leftOut !== null && `, ${leftOut}`}. An outage starts and ends between two tests, so its longest
        possible duration counts.
      </details>
    </dd>
  )
}

function LostMail({ id, uptime: { loss_rate, lost_by_mx } }: { id: string; uptime: Availability }) {
  if (loss_rate === null) return null
  if (loss_rate === 0) return <dd>No mail lost outside outages</dd>
  const hosts = lost_by_mx.map(
    ({ mx, lost_messages }) =>
      `${several(lost_messages, 'message')} ${mx === null ? 'via a relay' : `at ${mx}`}`,
  )
  return (
    <dd>
      <details>
        <summary class="tone-warn strong">{lossPercent(loss_rate)} of mail lost</summary>
        Accepted and never seen again, outside outages: {hosts.join(', ')}.{' '}
        <a href={failurePeriodsHref(id)}>Show when</a>
      </details>
    </dd>
  )
}
