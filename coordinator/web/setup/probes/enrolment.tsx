/** Enrolls a probe: asks how it receives replies, shows its start command, and waits until it connects. */
import { useState } from 'preact/hooks'
import { isLocal } from '../../../core/readiness/commands.ts'
import type { Probe } from '../../api/resources.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { TextInput } from '../../parts/text-input.tsx'
import { useSession } from '../../state/session.tsx'
import { browserUrl } from '../settings/public-url.tsx'
import { Progress } from '../steps.tsx'
import { DnsRecords } from './dns-records.tsx'
import { ProbeFacts } from './facts.tsx'
import { RolloutPanel } from './rollout.tsx'
import { type ReturnMethod, readDomain, startCommand, type Typed } from './start-command.ts'

const returnMethodNames: Record<ReturnMethod, string> = {
  inbox: 'Own inbox on port 25',
  relay: 'Relay and IMAP mailbox',
  none: 'Service checks only',
}

const returnMethodHints: Record<ReturnMethod, string> = {
  inbox: 'The probe sends and receives mail itself. Its host needs port 25 open in both directions.',
  relay:
    'The probe uses an outside mail account, and needs neither port 25 nor DNS records. Probes with the ' +
    'same relay or mail domain count as one location, so use another provider for each.',
  none: 'The probe checks SMTP, IMAP and POP3 servers, but sends no test messages. It needs no DNS records.',
}

export const useLive = (probe: Probe): Probe => useSession().state.probes?.get(probe.id) ?? probe

/** A probe that re-enrolls defaults to its previous return method. */
const returnMethodOf = ({ abilities }: Probe): ReturnMethod =>
  abilities?.relay ? 'relay' : abilities?.return_mail === false ? 'none' : 'inbox'

export function Enrolment({ item }: { item: Probe }) {
  const { publicUrl } = useSession()
  const probe = useLive(item)
  const [way, setWay] = useState(returnMethodOf(item))
  const [typed, setTyped] = useState<Typed>({
    domain: (way === 'inbox' && item.return_address?.split('@')[1]) || '',
    address: (way === 'relay' && item.return_address) || '',
    user: '',
    password: '',
    smtp: '',
    imap: '',
    networks: '',
  })
  if (!item.enrolment_token)
    return (
      <p>The probe was added, but its enrollment token was not received. Open the probe and re-enroll it.</p>
    )
  // Without PUBLIC_URL, the URL in this browser is the better guess.
  const address = isLocal(publicUrl) ? browserUrl() : publicUrl
  const { command, errors } = startCommand(address, item.enrolment_token, way, typed)
  const domain = way === 'inbox' ? readDomain(typed.domain) : undefined
  const bound = (name: keyof Typed) => ({
    value: typed[name],
    error: errors[name],
    onInput: (value: string) => setTyped((old) => ({ ...old, [name]: value })),
  })
  const isConnected = probe.state === 'connected'
  return (
    <>
      <div class="panel stack">
        <div class="fields">
          <Select
            label="Test messages"
            options={optionsFrom(returnMethodNames)}
            value={way}
            onChange={(chosen) => setWay(chosen as ReturnMethod)}
          />
          <p class="quiet field-wide">{returnMethodHints[way]}</p>
          {way === 'inbox' && (
            <TextInput
              label="Probe domain"
              example={`${item.region}.probe.example`}
              hint="Replies to test messages are sent to this domain"
              {...bound('domain')}
            />
          )}
          {way === 'relay' && <AccountFields bound={bound} />}
          <TextInput
            label="Private networks (optional)"
            hint="Only for mail servers that the probe reaches at a private address"
            {...bound('networks')}
          />
        </div>
        {command === undefined ? (
          <p class="quiet">Fill in the fields to see the start command.</p>
        ) : (
          <Command command={command} way={way} address={address} />
        )}
      </div>
      {domain !== undefined && <DnsRecords probeId={item.id} domain={domain} />}
      <Progress done={isConnected} title={isConnected ? 'Connected' : 'Waiting for the probe to connect…'}>
        {isConnected ? (
          <>
            <ProbeFacts probe={probe} />
            <a href="#/monitors/new">Add a monitor</a>
          </>
        ) : (
          <p>
            If it does not connect, run <code>mailscout doctor</code> with the same settings to find out why.
          </p>
        )}
      </Progress>
      {isConnected && <RolloutPanel />}
    </>
  )
}

type Bound = (name: keyof Typed) => Pick<Parameters<typeof TextInput>[0], 'value' | 'error' | 'onInput'>

function AccountFields({ bound }: { bound: Bound }) {
  return (
    <>
      <TextInput label="Mail address" example="scout@provider.example" {...bound('address')} />
      <TextInput label="User name (optional)" hint="If it is not the address" {...bound('user')} />
      <TextInput
        label="SMTP server"
        example="smtp.provider.example"
        hint="Port 465 by default. Add :587 for STARTTLS"
        {...bound('smtp')}
      />
      <TextInput
        label="IMAP server"
        example="imap.provider.example"
        hint="Port 993 by default"
        {...bound('imap')}
      />
      <TextInput
        label="Password (optional)"
        type="password"
        hint="It only goes into the command below, and never to the coordinator. Or replace PASSWORD there"
        {...bound('password')}
      />
    </>
  )
}

function Command({ command, way, address }: { command: string; way: ReturnMethod; address: string }) {
  return (
    <>
      <p>
        Run this on the probe’s host within 24 hours
        {way === 'inbox' && ', as a user who can listen on port 25'}. In a source checkout, use{' '}
        <code>npm run probe</code> as the last line.
      </p>
      {isLocal(address) && (
        <p class="notice tone-warn">
          Other hosts cannot reach {address}. Set the public URL in the settings first.
        </p>
      )}
      <CopyBlock label="command" text={command} />
    </>
  )
}
