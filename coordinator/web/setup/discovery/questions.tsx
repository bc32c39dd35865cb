/** Leads through the questions between a discovery and its monitors, and keeps the answers. */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { isService } from '../../../../common/monitor-types/kinds.ts'
import type { Stack } from '../../../core/monitors/discovery/stacks.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { MailSystem, Proposal } from '../../api/resources.ts'
import { withQuery } from '../../links.ts'
import { useSession } from '../../state/session.tsx'
import { ChooseAlerting } from '../monitors/who-is-alerted.tsx'
import { Question, Step, type StepName } from '../steps.tsx'
import type { Found } from './answer.tsx'
import { AskAccount, AskForwardMailbox, mayAddAccount } from './ask-account.tsx'
import { AskAddress } from './ask-address.tsx'
import { AskDelivery, AskStack } from './ask-delivery.tsx'
import { AskServers } from './ask-servers.tsx'
import { useCreate } from './create.ts'
import { isAsked, type QuestionName, questionAfter, questionBefore, recommendedOn } from './order.ts'
import {
  domainOf,
  firstInput,
  isDelivery,
  isMonitored,
  isPossible,
  isPreselected,
  keyOf,
  monitorsOf,
  type Selection,
} from './selection.ts'

type Props = { found: Found; customerId: string; name: string; system: MailSystem | undefined }

const stepOf: Record<QuestionName, StepName> = {
  servers: 'Servers',
  stack: 'Delivery',
  delivery: 'Delivery',
  account: 'Delivery',
  'forward-mailbox': 'Delivery',
  address: 'Delivery',
  alerts: 'Alerts',
}

export function Questions({ found, customerId, name, system }: Props) {
  const { discovery, settings } = found
  const { route } = useSession()
  const existing = system?.monitors ?? []
  // Only the user's own changes are kept, so that a renewed discovery preselects what works by then.
  const [changed, setChanged] = useState<Record<string, boolean>>({})
  const [typed, setTyped] = useState(() => firstInput(discovery))
  const [stack, setStack] = useState<Stack | null>(discovery.stack)
  const [chosenRole, chooseRole] = useState<Proposal['role'] | 'none'>()
  // A reload loses the answers, so it starts again at the first question.
  const [reached, setReached] = useState<readonly QuestionName[]>(['servers'])

  const monitored = discovery.proposals.filter((proposal) => isMonitored(proposal, existing))
  const rights = { mayAddAccount: mayAddAccount(settings), isOperator: settings !== null }
  const offered = discovery.proposals.filter((one) => !monitored.includes(one) && isPossible(one, rights))
  const deliveries = offered.filter(isDelivery)
  const hasDelivery = existing.some(({ kind }) => !isService(kind))
  const recommended = recommendedOn(stack ?? discovery.stack)
  const role = chosenRole ?? (hasDelivery ? 'none' : recommended)
  const delivery = deliveries.find((one) => one.role === role)
  const servers = offered.filter((one) => !isDelivery(one) && (changed[keyOf(one)] ?? isPreselected(one)))
  const selection: Selection = { ...typed, ticked: [...(delivery ? [delivery] : []), ...servers] }

  const situation = { deliveries, knowsStack: discovery.stack !== null, delivery }
  const wanted = reached.find((one) => one === route.params.ask) ?? 'servers'
  // An account that has been saved is not asked for again.
  const ask = isAsked(wanted, situation) ? wanted : questionAfter(wanted, situation)
  const hrefOf = (ask: QuestionName) => withQuery('#/monitors/new/choose', { ...route.params, ask })
  const goTo = (next: QuestionName) => {
    setReached([...new Set([...reached, ask, next])])
    location.assign(hrefOf(next))
  }
  const before = questionBefore(ask, situation)
  const start = withQuery('#/monitors/new', {
    customer: route.params.customer,
    subject: inUnicode(discovery.subject),
  })
  const back = (
    <button type="button" class="button" onClick={() => (before ? goTo(before) : location.assign(start))}>
      Back
    </button>
  )
  const shared = {
    found,
    selection,
    onType: (change: Partial<Selection>) => setTyped((old) => ({ ...old, ...change })),
    onNext: () => goTo(questionAfter(ask, situation)),
    back,
  }
  const skipDelivery = () => {
    chooseRole('none')
    goTo('delivery')
  }
  const guide = delivery?.role === 'forward' ? forwardGuideFor(stack ?? discovery.stack) : discovery.software
  const create = useCreate(customerId, system ?? { name }, guide)

  const questions: Record<QuestionName, () => ComponentChildren> = {
    servers: () => (
      <AskServers
        {...shared}
        monitored={monitored}
        onTick={(one, isTicked) => setChanged({ ...changed, [keyOf(one)]: isTicked })}
      />
    ),
    stack: () => <AskStack {...shared} stack={stack} onChoose={setStack} />,
    delivery: () => (
      <AskDelivery
        {...shared}
        offered={deliveries}
        monitored={monitored}
        recommended={recommended}
        hasDelivery={hasDelivery}
        onChoose={chooseRole}
      />
    ),
    account: () => <AskAccount {...shared} onSkip={skipDelivery} />,
    'forward-mailbox': () => <AskForwardMailbox {...shared} />,
    address: () => <AskAddress {...shared} customerId={customerId} onChoose={chooseRole} />,
    alerts: () => (
      <Question title={`Who is alerted about ${domainOf(discovery)}?`}>
        <ChooseAlerting
          customerId={customerId}
          policyId={existing[0]?.escalation_policy_id ?? null}
          submit="Create monitors"
          beside={back}
          onChosen={(policyId) => create(monitorsOf(selection), policyId)}
        />
      </Question>
    ),
  }
  return (
    <Step key={ask} at={stepOf[ask]}>
      {questions[ask]()}
    </Step>
  )
}

const forwardGuideFor = (stack: Stack | null): string =>
  stack === null || stack === 'plain' ? 'alias' : stack
