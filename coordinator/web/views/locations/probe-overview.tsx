/** The top of a probe's page: its health, its last day, and the monitors that fail only there. */
import type { FailingMonitor, HourlyProbeSummary } from '../../../contract/fleet/probe-summaries.ts'
import { several } from '../../../core/text/numbers.ts'
import { apiUrl } from '../../api/routes.ts'
import { monitorHref } from '../../links.ts'
import { Mark, StateShape } from '../../parts/mark.tsx'
import { PagedList } from '../../parts/page.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { byId, type Column, Table } from '../../parts/table.tsx'
import { Age } from '../../parts/time.tsx'
import { ReplaceHost } from '../../setup/probes/enroll-again.tsx'
import { hasSeveralProbes, useProbeSummary } from '../../state/probe-summaries.ts'
import { servesSeveral } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { explanation } from '../../text/results.ts'
import { outcomeMark } from '../../text/verdicts.ts'
import { type OfProbe, Reasons, Shared, UpgradeButton } from './facts.tsx'
import { LastDay } from './last-day.tsx'
import { healthMarks } from './text.ts'

export function ProbeOverview({ id }: { id: string }) {
  const { state } = useSession()
  return (
    <Loaded of={useProbeSummary(id)} what="its health">
      {(probe) => (hasSeveralProbes(state) ? <OneOfSeveral probe={probe} /> : <OnlyProbe probe={probe} />)}
    </Loaded>
  )
}

const OneOfSeveral = ({ probe }: { probe: HourlyProbeSummary }) => (
  <>
    <Health probe={probe} />
    <LastDay probe={probe} />
    {Boolean(probe.monitors) && <FailingMonitors key={probe.id} probe={probe} />}
    <h2 class="probe-setup">Setup</h2>
  </>
)

/** Its figures would repeat those of the monitors, so the setup comes first unless something is wrong. */
function OnlyProbe({ probe }: OfProbe) {
  const quotas = useSession().state.probes?.get(probe.id)?.warnings ?? []
  const isFine = probe.status === 'healthy' && !probe.outdated && quotas.length === 0
  return isFine ? null : <Health probe={probe} />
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
        {probe.status === 'offline' && (
          <div class="actions">
            <ReplaceHost id={probe.id} />
          </div>
        )}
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
  const title = 'Failing only here'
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
      empty="No monitor fails here while it passes from the other regions."
    >
      {(rows) => <Table label={title} columns={columns} rows={rows} keyOf={byId} />}
    </PagedList>
  )
}
