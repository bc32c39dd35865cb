/** The second step: select proposals, confirm which servers get the password, and choose who is alerted. */

import { useMemo, useState } from 'preact/hooks'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { ApiError, readProblem } from '../../api/problem.ts'
import type { Discovery, MailSystem, Monitor, Proposal } from '../../api/resources.ts'
import { browser } from '../../browser.ts'
import { fieldErrorSentence } from '../../forms/labels.ts'
import { valueAt } from '../../forms/values.ts'
import { withQuery } from '../../links.ts'
import { Failure, Loaded } from '../../parts/panel.tsx'
import { TextInput } from '../../parts/text-input.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { ChooseCustomer } from '../choose-customer.tsx'
import { ChooseAlerting } from '../monitors/who-is-alerted.tsx'
import { Progress, Step } from '../steps.tsx'
import { AdviceList, ProposalList } from './proposals.tsx'
import {
  errorOf,
  isMonitored,
  monitorsOf,
  type NewMonitor,
  passwordHosts,
  type Selection,
} from './selection.ts'
import { Volumes } from './volumes.tsx'

export function Choose({ discoveryId }: { discoveryId: string }) {
  const { api, route } = useSession()
  const [ended, setEnded] = useState<string>()
  const second = Math.floor(useNow() / 1000)
  const loading = useLoad(
    async () => {
      const discovery = await api.get<Discovery>(`/discoveries/${encodeURIComponent(discoveryId)}`)
      if (discovery.state !== 'running') setEnded(discoveryId)
      return discovery
    },
    ended === discoveryId ? 'ended' : String(second),
  )
  const { customer } = route.params
  const subject = loading[0].state === 'ready' ? inUnicode(loading[0].value.subject) : undefined
  return (
    <Step at="Monitors">
      <Loaded of={loading} what="the proposals">
        {(discovery) => <Outcome discovery={discovery} />}
      </Loaded>
      <p class="actions">
        <a class="button" href={withQuery('#/monitors/new', { customer, subject })}>
          Search again
        </a>
        <a class="button" href={withQuery('#/monitors/new/single', { customer })}>
          Add a single monitor by hand
        </a>
      </p>
    </Step>
  )
}

const domainOf = ({ subject }: Discovery): string => inUnicode(subject.slice(subject.lastIndexOf('@') + 1))

function Outcome({ discovery }: { discovery: Discovery }) {
  const { state, failure, provider, proposals } = discovery
  const domain = domainOf(discovery)
  if (state === 'running')
    return (
      <Progress done={false} title={`Looking for the mail servers of ${domain}…`}>
        <p>This takes up to 20 seconds.</p>
      </Progress>
    )
  if (failure !== null) return <Failure sentence={failure} />
  return (
    <div class="panel stack">
      <h2 class="discovered">
        {proposals.length === 0 ? `No mail servers found for ${domain}` : `Found for ${domain}`}
        {provider !== null && <span class="panel-note">Provider: {provider}</span>}
      </h2>
      <AdviceList discovery={discovery} />
      {proposals.length > 0 && (
        <ChooseCustomer>
          {(customerId) => <ForCustomer key={customerId} discovery={discovery} customerId={customerId} />}
        </ChooseCustomer>
      )}
    </div>
  )
}

type Props = { discovery: Discovery; customerId: string }
/** Limits the search for the domain's existing mail system, because each is loaded with all its monitors. */
const systemsMax = 200
const systemNameLengthMax = 100

/** The monitors of a domain form one mail system, so that one cause gives one alert. */
function ForCustomer(props: Props) {
  const name = [...domainOf(props.discovery)].slice(0, systemNameLengthMax).join('')
  return (
    <Loaded of={useAll<MailSystem>('/mail-systems', props.customerId, systemsMax)} what="the monitors">
      {(systems) => <Choices {...props} name={name} system={systems.find((one) => one.name === name)} />}
    </Loaded>
  )
}

function Choices({
  discovery,
  customerId,
  name,
  system,
}: Props & { name: string; system?: MailSystem | undefined }) {
  const { subject, proposals } = discovery
  const monitored = proposals.filter((proposal) => isMonitored(proposal, system?.monitors ?? []))
  const [chosen, setChosen] = useState(() =>
    proposals.map((proposal) => proposal.recommended && !monitored.includes(proposal)),
  )
  const [typed, setTyped] = useState({
    user: subject.includes('@') ? subject : '',
    password: '',
    testAddress: inUnicode(
      String(
        valueAt(
          proposals.find(({ role }) => role === 'roundtrip'),
          'monitor.target.address',
        ) ?? '',
      ),
    ),
  })
  const [periodS, setPeriodS] = useState<number>()
  const [preset, setPreset] = useState<Preset>('quick')
  const selection = { ...typed, preset, periodS, ticked: proposals.filter((_, index) => chosen[index]) }
  const toggle = (proposal: Proposal) =>
    setChosen(chosen.map((is, index) => (proposals[index] === proposal ? !is : is)))
  const type = (change: Partial<typeof typed>) => setTyped((old) => ({ ...old, ...change }))
  const create = useCreate(customerId, system ?? { name })
  return (
    <>
      <ProposalList proposals={proposals} ticked={selection.ticked} monitored={monitored} onToggle={toggle} />
      {selection.ticked.some(({ role }) => role === 'roundtrip') && (
        <div class="fields">
          <TextInput
            label="Test address"
            hint="A dedicated address for the round trip. You install its responder in the next step"
            value={typed.testAddress}
            onInput={(testAddress) => type({ testAddress })}
          />
        </div>
      )}
      <Volumes
        customerId={customerId}
        monitors={monitorsOf(selection)}
        onInterval={setPeriodS}
        preset={preset}
        onPreset={setPreset}
      />
      <Login
        selection={selection}
        isAppPassword={discovery.advice.some(({ code }) => code === 'app_password')}
        onType={type}
      />
      <ChooseAlerting
        customerId={customerId}
        policyId={system?.monitors[0]?.escalation_policy_id ?? null}
        submit="Create monitors"
        error={errorOf(selection)}
        onChosen={(policyId) => create(monitorsOf(selection), policyId)}
      />
    </>
  )
}

type LoginProps = {
  selection: Selection
  isAppPassword: boolean
  onType: (typed: Partial<Selection>) => void
}

function Login({ selection, isAppPassword, onType }: LoginProps) {
  const hosts = passwordHosts(selection.ticked)
  if (hosts.length === 0) return null
  return (
    <fieldset class="fields group">
      <legend>Login (optional)</legend>
      <TextInput
        label="User name"
        hint="Preferably an account used only for monitoring"
        value={selection.user}
        onInput={(user) => onType({ user })}
      />
      <TextInput
        label={isAppPassword ? 'App password' : 'Password'}
        type="password"
        hint="Without it, the checks stop before the login"
        value={selection.password}
        onInput={(password) => onType({ password })}
      />
      <section class="field-wide" aria-label="Servers that get the password">
        <p>The password will be sent to these servers and no others. Enter it only if you trust them:</p>
        <ul class="bullets password-hosts">
          {hosts.map((host) => (
            <li key={host}>{host}</li>
          ))}
        </ul>
      </section>
    </fieldset>
  )
}

/** A new mail system is created with all its monitors at once. An existing one gets them one by one. */
function useCreate(customer_id: string, system: { id?: string; name: string }) {
  const { api, dispatch, reload } = useSession()
  const idempotencyKey = useMemo(browser.randomId, [])
  const added = useMemo(() => new Map<string, Monitor>(), [])
  const send = async (monitors: NewMonitor[], escalation_policy_id: string | null): Promise<Monitor[]> => {
    const shared = { customer_id, escalation_policy_id }
    if (system.id === undefined) {
      const body = { ...shared, name: system.name, monitors }
      return (await api.send<{ monitors: Monitor[] }>('POST', '/mail-systems', body, idempotencyKey)).monitors
    }
    for (const monitor of monitors.filter(({ name }) => !added.has(name))) {
      const body = { ...shared, ...monitor, mail_system_id: system.id }
      added.set(
        monitor.name,
        await api.send<Monitor>('POST', '/monitors', body, `${idempotencyKey}-${added.size}`),
      )
    }
    return [...added.values()]
  }
  return async (monitors: NewMonitor[], policyId: string | null) => {
    const created = await send(monitors, policyId).catch((error: unknown) => Promise.reject(asText(error)))
    dispatch({ type: 'monitors_loaded', monitors: created })
    reload()
    // Replace the history entry, so that the Back button cannot create a second set of monitors.
    location.replace(withQuery('#/monitors/new/created', { monitors: created.map(({ id }) => id).join() }))
  }
}

/** The API names fields such as `monitors.2.target.address`, which this page does not show. */
function asText(error: unknown): unknown {
  if (!(error instanceof ApiError) || error.errors.length === 0) return error
  const detail = [...new Set(error.errors.map((error) => fieldErrorSentence(error)))].join(' ')
  return new ApiError(readProblem(error.status, { detail }))
}
