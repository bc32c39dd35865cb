/** One domain's reports: what `p=reject` would do, who sends, and whether TLS works. */

import { dateText } from '../../core/text/dates.ts'
import { amount, several } from '../../core/text/numbers.ts'
import type { ReportDomain } from '../../features/aggregate-reports/contract/domains.ts'
import type { ReportSummary } from '../../features/aggregate-reports/contract/summary.ts'
import { addDays, dateOf, sumOf } from '../../features/aggregate-reports/core/report.ts'
import { rejectionText, shareText } from '../../features/aggregate-reports/core/text.ts'
import { periodText } from '../../features/monthly-reports/core/text.ts'
import { apiUrl } from '../api/routes.ts'
import { TextFilter } from '../parts/filters.tsx'
import { Fold } from '../parts/fold.tsx'
import { Empty, Loaded, Panel } from '../parts/panel.tsx'
import { optionsFrom, Select } from '../parts/select.tsx'
import { useLoad, useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { DailyChart } from './chart.tsx'
import { Figures, Senders } from './senders.tsx'
import './aggregate-reports.css'

const lengths = optionsFrom({ 7: '7 days', 30: '30 days', 90: '90 days', 365: 'A year' })

/** Uploaded reports are often old, and should not open on an empty page. */
function periodOf(days: number, typed: string | undefined, latest: string | null, nowMs: number) {
  const endingOn = (last_day: string) => ({ first_day: addDays(last_day, 1 - days), last_day })
  if (typed !== undefined && Date.parse(typed) > 0 && dateOf(Date.parse(typed)) === typed)
    return endingOn(typed)
  const current = endingOn(dateOf(nowMs))
  return latest !== null && latest < current.first_day ? endingOn(latest) : current
}

export function Period({ domain }: { domain: ReportDomain }) {
  const nowMs = useNow()
  const { api, route, setParams } = useSession()
  const { days: asked, until, trusted } = route.params
  const days = lengths.find(({ id }) => id === asked)?.id ?? '30'
  const period = periodOf(Number(days), until, domain.last_day, nowMs)
  const query = apiUrl('/report-domains/:id/summary', { id: domain.id, ...period, trusted })
  const summary = useLoad(() => api.get(query), query, `${domain.reviewed} ${domain.last_day}`)
  return (
    <>
      <div class="filters">
        <Select label="Period" options={lengths} value={days} onChange={(days) => setParams({ days })} />
        <TextFilter name="until" label="Last day (optional)" type="date" />
        <Select
          label="Reporting organizations"
          none="All"
          options={optionsFrom({ true: 'Only established' })}
          value={trusted}
          onChange={(trusted) => setParams({ trusted })}
        />
      </div>
      <Loaded of={summary} what="the summary">
        {(value) =>
          value.reports === 0 ? (
            <Empty title={`No reports for ${periodText(value)}.`} />
          ) : (
            <>
              {value.messages > 0 && <Dmarc summary={value} />}
              {!domain.reviewed && <p class="waiting">Looking up the names of new senders…</p>}
              <Senders senders={value.senders} />
              <Tls summary={value} />
              <Organizations summary={value} />
            </>
          )
        }
      </Loaded>
      {!domain.monitored && domain.customer_id !== null && (
        <p class="quiet">These reports cause no warnings: that needs a monitor of the domain.</p>
      )}
    </>
  )
}

function Dmarc({ summary }: { summary: ReportSummary }) {
  const { policy, messages, groups, reports, reporters } = summary
  const { finding, advice } = rejectionText(summary)
  const unauthenticated = sumOf(reporters, (one) => (one.trust === 'unauthenticated' ? one.reports : 0))
  const figures = {
    Messages: amount(messages),
    'Own mail that passed': shareText(groups.own.messages - groups.own.failed, groups.own.messages),
    Policy: policy === null ? '–' : `p=${policy}`,
  }
  return (
    <Panel title="DMARC" note={periodText(summary)}>
      <div class="stack">
        <Figures class="report-figures" of={figures} />
        <p>
          {finding} <strong>{advice}</strong>
        </p>
        <DailyChart summary={summary} />
        {unauthenticated > 0 && (
          <p class="quiet small">
            Not authenticated: {amount(unauthenticated)} of {several(reports, 'report')}. Those count here,
            but cause no warnings.
          </p>
        )}
      </div>
    </Panel>
  )
}

function Tls({ summary }: { summary: ReportSummary }) {
  const { sessions, failed, last_failed_on, failures } = summary.tls
  if (sessions === 0) return null
  return (
    <Panel title="TLS to your servers" note={periodText(summary)}>
      <p>
        {failed === 0 ? 'None' : amount(failed)} of {several(sessions, 'session')} failed
        {last_failed_on && `, last on ${dateText(last_failed_on)}`}.
      </p>
      <ul class="record-rows">
        {failures.map(({ mx, reason, sessions, detail, reported, fix }) => (
          <li key={`${mx} ${reason}`}>
            <h3>
              {detail} <span class="quiet small">{several(sessions, 'session')}</span>
            </h3>
            <p>{fix}</p>
            <p class="quiet small">{[reason, mx, reported].filter(Boolean).join(' · ')}</p>
          </li>
        ))}
      </ul>
    </Panel>
  )
}

const trustWords = {
  established: 'Established',
  new: 'Authenticated, without history',
  unauthenticated: 'Not authenticated',
}

const Organizations = ({ summary: { reports, reporters } }: { summary: ReportSummary }) => (
  <Fold title={several(reports, 'report')}>
    <p class="quiet">
      Anybody can send a report. Only established reporting organizations cause warnings: their messages pass
      DKIM, and they have reported on this domain before.
    </p>
    <ul class="rows">
      {reporters.map(({ name, trust, reports }) => (
        <li key={`${name} ${trust}`}>
          <span class="words">
            {name ?? 'Other reporting organizations'}{' '}
            <span class="quiet small">{several(reports, 'report')}</span>
          </span>
          <span class={trust === 'established' ? 'small' : 'small tone-warn'}>{trustWords[trust]}</span>
        </li>
      ))}
    </ul>
  </Fold>
)
