import type { Probe } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { lazy } from '../parts/lazy.tsx'
import { Mark } from '../parts/mark.tsx'
import { aboutProbes } from '../text/probe-health.ts'
import { probeMark } from '../text/verdicts.ts'
import type { Collection } from './collection.tsx'
import { useLive } from './probes/live.ts'
import { PublicUrlFirst } from './probes/public-url-first.tsx'
import { RolloutPanel } from './probes/rollout.tsx'

const ProbeOverview = lazy(
  'its health',
  async () => (await import('../views/locations/probe-overview.tsx')).ProbeOverview,
)
const ProbeSetup = lazy('the checks', async () => (await import('./probes/setup.tsx')).ProbeSetup)
const UpgradePanel = lazy('the commands', async () => (await import('./probes/install.tsx')).UpgradePanel)
const DrainPanel = lazy('the drain', async () => (await import('./probes/drain.tsx')).DrainPanel)

export const probes: Collection<Probe> = {
  path: 'probes',
  title: 'Probes',
  one: 'probe',
  about: aboutProbes,
  owned: 'never',
  blank: () => ({}),
  Fields: () => ['name', 'region', 'provider', 'asn'].map((name) => <Field key={name} name={name} />),
  Summary,
  BeforeNew: PublicUrlFirst,
  Created,
  Lead,
  Extra,
  deletion: { verb: 'Retire', isDone: ({ state }) => state === 'retired' },
  DeleteWarning: ({ item }) => (
    <>
      <p>
        A retired probe can never reconnect. Its results are kept, and other probes take over its monitors.
        With too few probes, outages cannot be confirmed.
      </p>
      <p>
        To move it to another host, use{' '}
        <strong>{useLive(item).state === 'lost' ? 'Replace host' : 'Re-enroll'}</strong> on its page instead.
        Then no responder needs an update.
      </p>
    </>
  ),
}

function Summary({ item }: { item: Probe }) {
  const { state, version } = useLive(item)
  return (
    <>
      {item.region} <Mark mark={probeMark(state)} />
      {version !== null && ` · version ${version}`}
    </>
  )
}

/** Until a probe has enrolled, its command comes first. */
function Lead({ item }: { item: Probe }) {
  const { state } = useLive(item)
  return (
    <>
      {state !== 'pending' && <ProbeOverview id={item.id} />}
      <ProbeSetup item={item} isBelowHealth={state !== 'pending'} />
    </>
  )
}

function Created({ item }: { item: Probe }) {
  const probe = useLive(item)
  return (
    <>
      <ProbeSetup item={item} />
      {probe.state === 'connected' && <RolloutPanel key={probe.return_address} />}
    </>
  )
}

function Extra({ item }: { item: Probe }) {
  const probe = useLive(item)
  return (
    <>
      {(probe.state === 'connected' || probe.state === 'lost') && <DrainPanel probe={probe} />}
      <UpgradePanel probe={probe} />
    </>
  )
}
