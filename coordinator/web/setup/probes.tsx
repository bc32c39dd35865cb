import { useState } from 'preact/hooks'
import type { Probe } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { Confirm } from '../parts/dialog.tsx'
import { lazy } from '../parts/lazy.tsx'
import { Mark } from '../parts/mark.tsx'
import { Panel } from '../parts/panel.tsx'
import { Moment } from '../parts/time.tsx'
import { useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { abilityText, isDrained } from '../text/probe-health.ts'
import { probeMark } from '../text/verdicts.ts'
import type { Collection } from './collection.tsx'
import { Enrolment, useLive } from './probes/enrolment.tsx'
import { ProbeFacts, ProbeProblems } from './probes/facts.tsx'
import { MailPanel } from './probes/mail.tsx'
import { RolloutPanel } from './probes/rollout.tsx'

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
  Created: Enrolment,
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

function Extra({ item }: { item: Probe }) {
  const { api } = useSession()
  const probe = useLive(item)
  const [enrolling, setEnrolling] = useState<Probe | null>(null)
  if (enrolling !== null) return <Enrolment item={enrolling} />
  if (probe.state === 'retired') return null
  const reset = probe.state !== 'pending'
  const enrol = async () =>
    setEnrolling(await api.post<Probe>(`/probes/${item.id}/enrolment-token`, { reset }))
  return (
    <>
      <Panel
        title="Status"
        tools={
          <Confirm button="Re-enroll" title={`Re-enroll ${item.name}?`} act={enrol}>
            <p>
              This creates a new enrollment token and invalidates the previous one.{' '}
              {reset && 'The probe is disconnected until you start it with the new token.'}
            </p>
          </Confirm>
        }
      >
        <ProbeFacts probe={probe} />
      </Panel>
      {probe.state !== 'pending' && <DrainPanel probe={probe} />}
      <MailPanel probe={probe} />
    </>
  )
}
