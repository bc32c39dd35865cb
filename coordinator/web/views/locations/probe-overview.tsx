/** The first tab of a probe's page: its health, its last day, and the monitors that fail only there. */
import type { ComponentChildren } from 'preact'
import type { FailingMonitor } from '../../../contract/fleet/probe-summaries.ts'
import { several } from '../../../core/text/numbers.ts'
import { apiUrl } from '../../api/routes.ts'
import { monitorHref } from '../../links.ts'
import { Mark, StateShape } from '../../parts/mark.tsx'
import { PagedList } from '../../parts/page.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { byId, type Column, Table } from '../../parts/table.tsx'
import { Age } from '../../parts/time.tsx'
import { hasSeveralProbes, useProbeSummary } from '../../state/probe-summaries.ts'
import { servesSeveral } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { explanation } from '../../text/results.ts'
import { outcomeMark } from '../../text/verdicts.ts'
import { type OfProbe, Reasons, Shared, UpgradeButton } from './facts.tsx'
import { LastDay } from './last-day.tsx'
import { healthMarks } from './text.ts'

/** `children` follow the health. */
export function ProbeOverview({ id, children }: { id: string; children: ComponentChildren }) {
  // The figures of the only probe would repeat those of the monitors.
  const isCompared = hasSeveralProbes(useSession().state)
  return (
    <Loaded of={useProbeSummary(id)} what="its health">
      {(probe) => (
        <>
          <Health probe={probe} />
          {children}
          {isCompared && <LastDay probe={probe} />}
          {isCompared && Boolean(probe.monitors) && <FailingMonitors key={probe.id} probe={probe} />}
        </>
      )}
    </Loaded>
  )
}

function Health({ probe }: OfProbe) {
  const { tone, shape, word, meaning } = healthMarks[probe.status]
  const { location } = probe
  return (
    <section class={`status progress probe-health tone-${tone}`} aria-label="Health">
      <StateShape shape={shape} />
      <div class="stack">
        <h2>{word}</h2>
        <Reasons probe={probe} hasRemedies />
        {probe.reasons.length === 0 && <p>{meaning}</p>}
        {location !== null && location.probes > 1 && (
          <div>
            <p>It counts as one location with {several(location.probes - 1, 'other probe')}.</p>
            <Shared probe={probe} />
          </div>
        )}
        {probe.outdated && (
          <div class="actions">
            <span>Version {probe.version} is outdated.</span>
            <UpgradeButton probe={probe} />
          </div>
        )}
      </div>
    </section>
  )
}

function FailingMonitors({ probe }: OfProbe) {
  const columns: (Column<FailingMonitor> | false)[] = [
    { label: 'Monitor', cell: ({ id, name }) => <a href={monitorHref(id)}>{name}</a> },
    servesSeveral(useSession()) && { label: 'Customer', cell: ({ customer_name }) => customer_name },
    {
      label: 'Failure',
      cell: ({ kind, outcome, detail }) => (
        <>
          <Mark mark={outcomeMark(outcome, kind)} />
          <p class="quiet small">{explanation({ outcome, detail })}</p>
        </>
      ),
    },
    { label: 'Last failed', cell: ({ failed_at }) => <Age time={failed_at} /> },
  ]
  const title = 'Monitors that fail only from this probe'
  return (
    <PagedList
      title={title}
      path={apiUrl('/probes/:id/failing-monitors', { id: probe.id })}
      pageSize={10}
      version={probe.counted_at ?? ''}
      tools={
        probe.failing_monitors ? (
          <span class="quiet">{several(probe.failing_monitors, 'monitor')}</span>
        ) : null
      }
      empty="None."
    >
      {(rows) => <Table label={title} columns={columns} rows={rows} keyOf={byId} />}
    </PagedList>
  )
}
