/** A monitor's history over a time range: percentiles by region, and gaps. */

import type { ComponentChildren } from 'preact'
import { minuteMs } from '../../../common/durations.ts'
import { amount, measured } from '../../core/text/numbers.ts'
import type { Gap, History, Monitor } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { HistoryChart } from '../charts/history-chart.tsx'
import { historyQuery } from '../charts/history-query.ts'
import type { YScale } from '../charts/ticks.ts'
import { Mark } from '../parts/mark.tsx'
import { Loaded } from '../parts/panel.tsx'
import { Moment } from '../parts/time.tsx'
import { useLoad, useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { gapMarks } from '../text/history.ts'
import { howLong, timeOf } from '../text/time.ts'

export function useHistory(monitor: Monitor, lengthS: number) {
  const { api, state } = useSession()
  const now = useNow()
  // The time before the monitor existed would only squeeze its data.
  const fromMs = Math.max(now - lengthS * 1000, Math.min(timeOf(monitor.created_at), now - minuteMs))
  return useLoad(
    () => api.get(apiUrl('/monitors/:id/history', { id: monitor.id, ...historyQuery(fromMs, now) })),
    [lengthS, monitor.decision, monitor.pause?.since, state.loads, Math.floor(now / minuteMs)].join(),
  )
}

/** Also draws the chart if `scale` is set. */
export function MonitorHistory({
  loading,
  scale,
  children,
}: {
  loading: ReturnType<typeof useHistory>
  scale: YScale | null
  children: ComponentChildren
}) {
  return (
    <Loaded of={loading} what="the history">
      {(history) => (
        <>
          {scale && <HistoryChart history={history} scale={scale} />}
          <details class="disclose">
            <summary>Percentiles, gaps and scale</summary>
            <div class="history-facts">
              <Percentiles history={history} />
              <Gaps gaps={history.gaps.filter(({ reason }) => reason !== 'not_created').toReversed()} />
              <div>{children}</div>
            </div>
          </details>
        </>
      )}
    </Loaded>
  )
}

function Percentiles({ history }: { history: History }) {
  return (
    <table class="figures num" aria-label="Percentiles">
      <thead>
        <tr>
          {['Location', 'Tests', 'Failed', 'Median', '95\u00a0%', '99\u00a0%'].map((word) => (
            <th key={word} scope="col">
              {word}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {[{ ...history, region: 'All' }, ...(history.regions.length > 1 ? history.regions : [])].map(
          ({ region, tests, failed, p50_ms, p95_ms, p99_ms }) => (
            <tr key={region}>
              <th scope="row">{region}</th>
              {[amount(tests), amount(failed), ...[p50_ms, p95_ms, p99_ms].map(measured)].map((figure, n) => (
                <td key={n}>{figure}</td>
              ))}
            </tr>
          ),
        )}
      </tbody>
    </table>
  )
}

const gapsFirst = 5

function Gaps({ gaps }: { gaps: readonly Gap[] }) {
  const list = (some: readonly Gap[]) => (
    <ul class="gaps">
      {some.map(({ from, to, reason }) => (
        <li key={from}>
          <Mark mark={gapMarks[reason]} />
          <span>
            {howLong(timeOf(to) - timeOf(from))} from <Moment time={from} />
          </span>
        </li>
      ))}
    </ul>
  )
  return (
    <section aria-label="Outages and gaps">
      {gaps.length === 0 ? (
        <p class="quiet">No outages or gaps in this time range.</p>
      ) : (
        list(gaps.slice(0, gapsFirst))
      )}
      {gaps.length > gapsFirst && (
        <details class="disclose">
          <summary>{gaps.length - gapsFirst} earlier</summary>
          {list(gaps.slice(gapsFirst))}
        </details>
      )}
    </section>
  )
}
