import type { Probe } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { lazy } from '../parts/lazy.tsx'
import { Mark } from '../parts/mark.tsx'
import { Moment } from '../parts/time.tsx'
import { useNow } from '../state/hooks.ts'
import { abilityText, isDrained } from '../text/probe-health.ts'
import { probeMark } from '../text/verdicts.ts'
import type { Collection } from './collection.tsx'
import { ProbeProblems } from './probes/facts.tsx'
import { useLive } from './probes/live.ts'
import { PublicUrlFirst } from './probes/public-url-first.tsx'
import { RolloutPanel } from './probes/rollout.tsx'

const ProbeSetup = lazy('the checks', async () => (await import('./probes/setup.tsx')).ProbeSetup)
const UpgradePanel = lazy('the commands', async () => (await import('./probes/install.tsx')).UpgradePanel)
const DrainPanel = lazy('the drain', async () => (await import('./probes/drain.tsx')).DrainPanel)

export const probes: Collection<Probe> = {
  path: 'probes',
  title: 'Probes',
  one: 'probe',
  about: 'Probes run the tests. Two in different regions and networks can confirm each other’s failures.',
  owned: 'never',
  blank: () => ({}),
  Fields: () => ['name', 'region', 'provider', 'asn'].map((name) => <Field key={name} name={name} />),
  Summary,
  BelowList: RolloutPanel,
  BeforeNew: PublicUrlFirst,
  Created,
  Lead: ProbeSetup,
  Extra,
  deletion: { verb: 'Retire', isDone: ({ state }) => state === 'retired' },
  DeleteWarning: () => (
    <p>
      A retired probe can never reconnect. Its results are kept, and other probes take over its monitors. Add
      a replacement first: with too few probes, outages cannot be confirmed.
    </p>
  ),
}

function Summary({ item }: { item: Probe }) {
  const probe = useLive(item)
  const now = useNow()
  const isInService = probe.state === 'connected' || probe.state === 'lost'
  return (
    <>
      {item.region} <Mark mark={probeMark(probe.state)} />
      {isDrained(probe, now) && (
        <strong>
          {' · '}drained until <Moment time={probe.drained_until} />
        </strong>
      )}
      {isInService && ` · ${abilityText(probe).text}`}
      {isInService && <ProbeProblems probe={probe} />}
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
