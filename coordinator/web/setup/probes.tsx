import { useState } from 'preact/hooks'
import { isLocal, probeCommand, probeRecords } from '../../core/readiness/commands.ts'
import type { Probe } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { CopyBlock } from '../parts/copy.tsx'
import { Confirm } from '../parts/dialog.tsx'
import { Mark } from '../parts/mark.tsx'
import { Panel } from '../parts/panel.tsx'
import { useSession } from '../state/session.tsx'
import { ProbeFacts } from '../views/probe-list.tsx'
import { probeMark } from '../words/verdicts.ts'
import type { Collection } from './collection.tsx'
import { Progress } from './steps.tsx'

export const probes: Collection<Probe> = {
  path: 'probes',
  title: 'Probes',
  one: 'probe',
  about: 'The programs that test. Confirming an outage takes two, in different regions and networks.',
  owned: 'never',
  blank: () => ({}),
  Fields: () => ['name', 'region', 'provider', 'asn'].map((name) => <Field key={name} name={name} />),
  Summary: ({ item }) => (
    <>
      {item.region} <Mark mark={probeMark(useLive(item).state)} />
    </>
  ),
  Created: Enrolment,
  Extra,
  deletion: { verb: 'Retire', isDone: ({ state }) => state === 'retired' },
  Loss: () => (
    <p>
      It can never connect again. Its results stay, and other probes take over its monitors. Add its successor
      first: a monitor that is left with too few probes cannot be judged.
    </p>
  ),
}

const useLive = (probe: Probe): Probe => useSession().state.probes?.get(probe.id) ?? probe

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
    <Panel
      title="State"
      tools={
        <Confirm button="Enrol anew" title={`Enrol ${item.name} anew?`} act={enrol}>
          <p>
            You get a new command, and the one before no longer works.{' '}
            {reset && 'The probe is cut off until it is started with it.'}
          </p>
        </Confirm>
      }
    >
      <ProbeFacts probe={probe} />
    </Panel>
  )
}

/** Anything but a domain is refused, because it goes into a command. */
function readDomain(typed: string): string | undefined {
  const address = `http://${typed.trim().replace(/^\w+:\/\//, '')}`
  return URL.canParse(address)
    ? /^([a-z0-9-]+(?:\.[a-z0-9-]+)+)\.?$/.exec(new URL(address).hostname)?.[1]
    : undefined
}

function Enrolment({ item }: { item: Probe }) {
  const { publicUrl } = useSession()
  const [typed, setTyped] = useState(item.return_address?.split('@')[1] ?? '')
  const domain = readDomain(typed)
  // Without PUBLIC_URL, where this browser found the coordinator is the better guess.
  const address = isLocal(publicUrl) ? location.origin : publicUrl
  const isConnected = useLive(item).state === 'connected'
  if (!item.enrolment_token)
    return <p>The probe was added, but its token did not get here. Open it, and enrol it anew.</p>
  return (
    <>
      <div class="panel stack">
        <label class="field">
          Domain of the probe’s host
          <input
            type="text"
            autoCapitalize="off"
            placeholder={`e.g. ${item.region}.probe.example`}
            value={typed}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
        </label>
        {domain === undefined ? (
          <p class="quiet">Test mails come back to this domain. Type it in full, and the command appears.</p>
        ) : (
          <>
            <p>
              Run this there within 24 hours, as a user who may open port 25. In a checkout, write{' '}
              <code>npm run probe</code> for its last line.
            </p>
            <CopyBlock
              label="command"
              text={probeCommand(address, item.enrolment_token, domain, 'mailscout probe')}
            />
            <p>Put this into the DNS, with the address of that host:</p>
            <CopyBlock label="DNS" text={probeRecords(domain)} />
          </>
        )}
      </div>
      <Progress done={isConnected} title={isConnected ? 'Connected' : 'Waiting for the probe…'}>
        {isConnected ? (
          <a href="#/monitors/new">Add a monitor</a>
        ) : (
          <p>
            If it does not come, <code>mailscout doctor</code> with the same settings says why.
          </p>
        )}
      </Progress>
    </>
  )
}
