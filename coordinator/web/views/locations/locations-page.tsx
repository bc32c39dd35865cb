import type { ProbeSummary } from '../../../contract/fleet/probe-summaries.ts'
import { several } from '../../../core/text/numbers.ts'
import { probeHref, settingsHref } from '../../links.ts'
import { Page } from '../../parts/page.tsx'
import { Empty, Loaded } from '../../parts/panel.tsx'
import { Age } from '../../parts/time.tsx'
import { RolloutPanel } from '../../setup/probes/rollout.tsx'
import { useProbeSummaries } from '../../state/probe-summaries.ts'
import { useSession } from '../../state/session.tsx'
import { aboutProbes } from '../../text/probe-health.ts'
import { ProbeTable } from './probe-table.tsx'
import { fleetSentence } from './text.ts'

type Props = { probes: readonly ProbeSummary[] }

export function LocationsPage() {
  const add = useSession().mayAct && (
    <a class="button button-primary" href={probeHref('new')}>
      Add probe
    </a>
  )
  return (
    <Page
      title="Probes"
      about={aboutProbes}
      tools={
        <>
          <a class="button" href={settingsHref('probes')}>
            Settings of all probes
          </a>
          {add}
        </>
      }
    >
      <div class="panel stack">
        <Loaded of={useProbeSummaries()} what="the probes">
          {(probes) => (
            <>
              <InService probes={probes.filter(({ status }) => status !== 'retired')} />
              <Retired probes={probes.filter(({ status }) => status === 'retired')} />
            </>
          )}
        </Loaded>
      </div>
      <RolloutPanel />
    </Page>
  )
}

function InService({ probes }: Props) {
  if (probes.length === 0) return <Empty title="No probes yet." />
  const countedAt = probes.find(({ counted_at }) => counted_at !== null)?.counted_at
  return (
    <>
      {probes.length > 1 && <p class="strong">{fleetSentence(probes)}</p>}
      <ProbeTable probes={probes} />
      <p class="quiet small">
        An outage of a monitored server lowers the pass rate too. Latency is the median of all its passed
        tests.
        {countedAt && (
          <>
            {' '}
            Counted <Age time={countedAt} />.
          </>
        )}
      </p>
    </>
  )
}

function Retired({ probes }: Props) {
  if (probes.length === 0) return null
  return (
    <details class="disclose">
      <summary>{several(probes.length, 'retired probe')}</summary>
      <ul class="rows">
        {probes.map(({ id, name, region }) => (
          <li key={id}>
            <a href={probeHref(id)}>{name}</a> <span class="quiet">{region}</span>
          </li>
        ))}
      </ul>
    </details>
  )
}
