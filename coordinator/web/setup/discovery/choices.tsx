/** Select proposals, the delivery test first, complete them, and choose who is alerted. */

import { useState } from 'preact/hooks'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import type { Discovery, MailSystem, Proposal, Settings } from '../../api/resources.ts'
import { ChooseAlerting } from '../monitors/who-is-alerted.tsx'
import { ServerAdvice } from './advice.tsx'
import { useCreate } from './create.ts'
import { Login, OAuthLogin, PrivateCa, TestAddresses } from './details.tsx'
import type { Renewal } from './found.ts'
import { MissingAccount, mayAddAccount } from './missing-account.tsx'
import { ProposalList } from './proposals.tsx'
import {
  deliveryFirst,
  errorOf,
  firstInput,
  isDelivery,
  isMonitored,
  isPossible,
  isPreselected,
  keyOf,
  lacksAccount,
  monitorsOf,
  needsPassword,
  type Selection,
} from './selection.ts'
import { Volumes } from './volumes.tsx'

/** `settings` is null for a user who may not change them. */
export type Found = { discovery: Discovery; renewal: Renewal; settings: Settings | null }

type Props = { found: Found; customerId: string; name: string; system: MailSystem | undefined }

export function Choices({ found: { discovery, renewal, settings }, customerId, name, system }: Props) {
  const { proposals, delivery_test, software } = discovery
  // Only the user's own changes are kept, so that a renewed discovery preselects what works by then.
  const [changed, setChanged] = useState<Record<string, boolean>>({})
  const [typed, setTyped] = useState(() => firstInput(discovery))
  const [periodS, setPeriodS] = useState<number>()
  const [preset, setPreset] = useState<Preset>('quick')
  const monitored = proposals.filter((proposal) => isMonitored(proposal, system?.monitors ?? []))
  const offered = proposals.filter(
    (one) => !monitored.includes(one) && isPossible(one, mayAddAccount(settings)),
  )
  const ticked = offered.filter(
    (one) => changed[keyOf(one)] ?? isPreselected(one, discovery, system?.monitors ?? []),
  )
  const selection: Selection = { ...typed, preset, periodS, ticked }
  const tick = (some: readonly Proposal[], isTicked: boolean) =>
    setChanged({ ...changed, ...Object.fromEntries(some.map((one) => [keyOf(one), isTicked])) })
  const list = { offered, ticked, monitored, onTick: (one: Proposal, is: boolean) => tick([one], is) }
  const input = {
    selection,
    onType: (change: Partial<Selection>) => setTyped((old) => ({ ...old, ...change })),
  }
  const isAppPassword = discovery.advice.some(({ code }) => code === 'app_password')
  const login = <Login {...input} isAppPassword={isAppPassword} />
  const isLoginRequired = ticked.some(needsPassword)
  const deliveries = deliveryFirst(discovery)
  const services = proposals.filter((proposal) => !isDelivery(proposal))
  const create = useCreate(customerId, system ?? { name }, software)
  return (
    <>
      {deliveries.length > 0 && (
        <section class="choice-part stack" aria-label="Delivery">
          <h3>Does mail get through?</h3>
          <ProposalList label="Delivery tests" proposals={deliveries} leading={delivery_test} {...list} />
          <TestAddresses {...input} />
          <OAuthLogin {...input} />
          {isLoginRequired && login}
          <MissingAccount
            settings={settings}
            isMissing={deliveries.some(lacksAccount)}
            isWanted={ticked.some(lacksAccount)}
            onSaved={renewal.awaitSender}
            onSkip={() => tick(deliveries, false)}
          />
          {!ticked.some(lacksAccount) && (
            <Volumes
              customerId={customerId}
              monitors={monitorsOf(selection)}
              onInterval={setPeriodS}
              preset={preset}
              onPreset={setPreset}
            />
          )}
        </section>
      )}
      <section class="choice-part stack" aria-label="Servers">
        <h3>Do the servers answer?</h3>
        <ServerAdvice discovery={discovery} />
        <ProposalList label="Service checks" proposals={services} {...list} />
        <PrivateCa {...input} />
        {!isLoginRequired && login}
      </section>
      <section class="choice-part stack" aria-label="Alerts">
        <h3>Who is alerted?</h3>
        <ChooseAlerting
          customerId={customerId}
          policyId={system?.monitors[0]?.escalation_policy_id ?? null}
          submit="Create monitors"
          error={errorOf(selection)}
          onChosen={(policyId) => create(monitorsOf(selection), policyId)}
        />
      </section>
    </>
  )
}
