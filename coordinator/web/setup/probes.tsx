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
  about: 'Probes run the tests. To confirm an outage you need two, in different regions and networks.',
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
      A retired probe can never reconnect. Its results are kept, and other probes take over its monitors. Add
      a replacement first: with too few probes, outages cannot be confirmed.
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
  const address = isLocal(publicUrl) ? new URL('.', location.href).href.slice(0, -1) : publicUrl
  const isConnected = useLive(item).state === 'connected'
  if (!item.enrolment_token)
    return (
      <p>The probe was added, but its enrollment token was not received. Open the probe and re-enroll it.</p>
    )
  return (
    <>
      <div class="panel stack">
        <label class="field">
          Probe domain
          <input
            type="text"
            autoCapitalize="off"
            placeholder={`e.g. ${item.region}.probe.example`}
            value={typed}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
        </label>
        {domain === undefined ? (
          <p class="quiet">
            Replies to test messages are sent to this domain. Enter it to see the start command.
          </p>
        ) : (
          <>
            <p>
              Run this on the probe’s host within 24 hours, as a user who can listen on port 25. In a source
              checkout, use <code>npm run probe</code> as the last line.
            </p>
            <CopyBlock
              label="command"
              text={probeCommand(address, item.enrolment_token, domain, 'mailscout probe')}
            />
            <p>Add these DNS records, using that host’s IP address:</p>
            <CopyBlock label="DNS" text={probeRecords(domain)} />
          </>
        )}
      </div>
      <Progress done={isConnected} title={isConnected ? 'Connected' : 'Waiting for the probe to connect…'}>
        {isConnected ? (
          <a href="#/monitors/new">Add a monitor</a>
        ) : (
          <p>
            If it does not connect, run <code>mailscout doctor</code> with the same settings to find out why.
          </p>
        )}
      </Progress>
    </>
  )
}
