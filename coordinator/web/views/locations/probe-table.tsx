import type { ProbeSummary } from '../../../contract/fleet/probe-summaries.ts'
import { probeStatuses } from '../../../core/fleet/probe-status.ts'
import { amount, measured } from '../../../core/text/numbers.ts'
import { probeHref } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { byId, type Column, Table } from '../../parts/table.tsx'
import { ReplaceLostHost } from '../../setup/probes/enroll-again.tsx'
import { mayBeGone, type OfProbe, PassRateNote, Reasons, Shared, UpgradeButton } from './facts.tsx'
import { healthMarks, passRate, sendingWords } from './text.ts'

const rankOf = ({ status }: ProbeSummary): number => probeStatuses.indexOf(status)
const { compare } = new Intl.Collator('en', { numeric: true })

const worstFirst = (a: ProbeSummary, b: ProbeSummary): number =>
  rankOf(a) - rankOf(b) ||
  (b.failing_monitors ?? 0) - (a.failing_monitors ?? 0) ||
  Number(b.outdated) - Number(a.outdated) ||
  compare(a.name, b.name)

/** Lets a host name wrap at its dots. */
const breakable = (name: string) =>
  name.split(/(?<=\.)/).flatMap((part, index) => [index > 0 && <wbr key={index} />, part])

const columns: Column<ProbeSummary>[] = [
  {
    label: 'Probe',
    cell: ({ id, name }) => <a href={probeHref(id)}>{breakable(name)}</a>,
    sort: { name: 'name', by: ({ name }) => name },
  },
  { label: 'Health', cell: (probe) => <Health probe={probe} />, sort: { name: 'status', by: rankOf } },
  {
    label: 'Location',
    cell: (probe) => (
      <>
        {probe.location?.name ?? probe.region}
        <Shared probe={probe} namesMax={1} />
      </>
    ),
    sort: { name: 'location', by: ({ location, region }) => location?.name ?? region },
  },
  {
    label: 'Sending',
    cell: ({ sending, relay }) => (
      <>
        {sending === null ? '–' : sendingWords[sending]}
        {sending === 'relay' && <p class="quiet">{breakable(relay ?? '')}</p>}
      </>
    ),
  },
  {
    label: 'Version',
    cell: (probe) => <Version probe={probe} />,
    sort: { name: 'version', by: ({ version }) => version },
  },
  {
    label: 'Monitors',
    isFigure: true,
    cell: ({ monitors }) => (monitors === null ? '–' : amount(monitors)),
    sort: { name: 'monitors', by: ({ monitors }) => monitors },
  },
  {
    label: 'Passed, 24 h',
    isFigure: true,
    cell: (probe) => (
      <>
        {passRate(probe.last_day)}
        <p class="quiet">
          <PassRateNote probe={probe} />
        </p>
      </>
    ),
    sort: { name: 'passed', by: ({ last_day }) => last_day?.pass_rate ?? null },
  },
  {
    label: 'Latency',
    isFigure: true,
    cell: ({ last_day }) => measured(last_day?.p50_ms),
    sort: { name: 'latency', by: ({ last_day }) => last_day?.p50_ms ?? null },
  },
]

export const ProbeTable = ({ probes }: { probes: readonly ProbeSummary[] }) => (
  <div class="probe-table">
    <Table label="Probes" columns={columns} rows={probes.toSorted(worstFirst)} keyOf={byId} />
  </div>
)

function Health({ probe }: OfProbe) {
  const failing = probe.failing_monitors ?? 0
  return (
    <>
      <Mark mark={healthMarks[probe.status]} />
      <Reasons probe={probe} />
      {mayBeGone(probe) && <ReplaceLostHost id={probe.id} />}
      {failing > 0 && (
        <p class="tone-warn strong">
          {amount(failing)} {failing === 1 ? 'monitor fails' : 'monitors fail'} only from this probe.
        </p>
      )}
    </>
  )
}

const Version = ({ probe }: OfProbe) => (
  <>
    {probe.version ?? '–'}
    {probe.outdated && (
      <>
        <p class="tone-warn strong">Outdated</p>
        <UpgradeButton probe={probe} />
      </>
    )}
  </>
)
