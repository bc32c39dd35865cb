import { builtInProbeId } from '../../core/operations/built-in.ts'
import type { Probe } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { Ask, Folded } from '../forms/layout.tsx'
import { Mark } from '../parts/mark.tsx'
import { aboutProbes, retirementText } from '../text/probe-health.ts'
import { probeMark } from '../text/verdicts.ts'
import type { Collection } from './collection.tsx'
import { HostButtons } from './probes/enroll-again.tsx'
import { useEnrollment } from './probes/enrollment.ts'
import { useLive } from './probes/live.ts'
import { ProbePage } from './probes/probe-page.tsx'
import { PublicUrlFirst } from './probes/public-url-first.tsx'
import { RolloutPanel } from './probes/rollout.tsx'
import { ProbeSetup } from './probes/setup.tsx'

export const probes: Collection<Probe> = {
  path: 'probes',
  title: 'Probes',
  one: 'probe',
  about: aboutProbes,
  owned: 'never',
  blank: () => ({}),
  Fields: () => (
    <Ask
      title="Where does it run?"
      about="Probes at one location, or in one network, count as one when they confirm an outage."
    >
      <Field name="name" placeholder="e.g. frankfurt-1" />
      <Field
        name="region"
        placeholder="e.g. frankfurt"
        hint="Alerts name it, as in “failing from frankfurt”"
      />
      <Folded title="Provider and network" openIfSet={['provider', 'asn']}>
        <Field name="provider" />
        <Field name="asn" hint="The AS number of its hosting provider, if you know it" />
      </Folded>
    </Ask>
  ),
  Summary,
  BeforeNew: PublicUrlFirst,
  Created,
  Layout: ProbePage,
  deletion: { verb: 'Retire', isDone: ({ state }) => state === 'retired' },
  Actions: ({ item }) => <HostButtons probe={useLive(item)} />,
  DeleteWarning: ({ item }) => <p>{retirementText(useLive(item))}</p>,
}

/** Its health is on the page itself. */
function Summary({ item }: { item: Probe }) {
  const { state, version } = useLive(item)
  return (
    <>
      {item.id === builtInProbeId ? 'Runs inside Mailscout' : `Location: ${item.region}`}
      {version !== null && ` · version ${version}`} {state === 'retired' && <Mark mark={probeMark(state)} />}
    </>
  )
}

function Created({ item }: { item: Probe }) {
  const probe = useLive(item)
  return (
    <>
      <ProbeSetup item={item} enrollment={useEnrollment(item)} />
      {probe.state === 'connected' && <RolloutPanel key={probe.return_address} />}
    </>
  )
}
