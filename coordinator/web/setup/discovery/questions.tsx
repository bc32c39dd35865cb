/** Leads through the questions between a discovery and its monitors, and keeps the answers. */
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { isService } from '../../../../common/monitor-types/kinds.ts'
import type { Stack } from '../../../core/monitors/discovery/stacks.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { MailSystem, Monitor, Proposal } from '../../api/resources.ts'
import { storedInTab } from '../../browser.ts'
import { withQuery } from '../../links.ts'
import { useSession } from '../../state/session.tsx'
import { ChooseAlerting } from '../monitors/who-is-alerted.tsx'
import { Question, Step, type StepName } from '../steps.tsx'
import type { Found } from './answer.tsx'
import { type Answers, hasSecret, questionShown, resumed, withoutSecrets } from './answers.ts'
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

type Props = {
  found: Found
  customerId: string
  name: string
  system: MailSystem | undefined
  /** The customer's monitors of this domain, in any mail system. */
  ofDomain: readonly Monitor[]
}

const stepOf: Record<QuestionName, StepName> = {
  servers: 'Servers',
  stack: 'Delivery',
  delivery: 'Delivery',
  account: 'Delivery',
  'forward-mailbox': 'Delivery',
  address: 'Delivery',
  alerts: 'Alerts',
}

export function Questions({ found, customerId, name, system, ofDomain }: Props) {
  const { discovery, settings } = found
  const { route, me } = useSession()
  const existing = system?.monitors ?? []
  const { answers, answer, forget } = useAnswers(
    `wizard ${me.key_id} ${customerId} ${discovery.subject}`,
    ofDomain,
    {
      ticks: {},
      typed: firstInput(discovery, ofDomain),
      stack: discovery.stack,
      alerting: {},
      reached: ['servers'],
    },
  )
  const { ticks, typed, stack, reached } = answers
  // Of the delivery tests, only a mailbox check asks for the password.
  const chooseRole = (role: Proposal['role'] | 'none') =>
    answer({
      role,
      ...(role !== 'mailbox' && role !== 'two_way' && answers.secretAt && { secretAt: 'servers' }),
    })

  const monitored = discovery.proposals.filter((proposal) => isMonitored(proposal, existing))
  const rights = { mayAddAccount: mayAddAccount(settings), isOperator: settings !== null }
  const offered = discovery.proposals.filter((one) => !monitored.includes(one) && isPossible(one, rights))
  const deliveries = offered.filter(isDelivery)
  const hasDelivery = existing.some(({ kind }) => !isService(kind))
  const recommended = recommendedOn(stack ?? discovery.stack)
  const role = answers.role ?? (hasDelivery ? 'none' : recommended)
  const delivery = deliveries.find((one) => one.role === role)
  const servers = offered.filter((one) => !isDelivery(one) && (ticks[keyOf(one)] ?? isPreselected(one)))
  const selection: Selection = { ...typed, ticked: [...(delivery ? [delivery] : []), ...servers] }

  const situation = { deliveries, knowsStack: discovery.stack !== null, delivery }
  const wanted = questionShown(answers, route.params.ask)
  // An account that has been saved is not asked for again.
  const due = isAsked(wanted, situation) ? wanted : questionAfter(wanted, situation)
  // The monitors may have been created meanwhile, by a request whose answer was lost.
  const ask = due === 'alerts' && selection.ticked.length === 0 ? 'servers' : due
  const hrefOf = (ask: QuestionName) => withQuery('#/monitors/new/choose', { ...route.params, ask })
  const goTo = (next: QuestionName) => {
    answer({ reached: [...new Set([...reached, ask, next])] })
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
    customerId,
    isSecretLost: answers.isSecretLost === true && ask === answers.secretAt,
    onType: (change: Partial<Selection>) =>
      answer((old) => ({
        typed: { ...old.typed, ...change },
        ...(hasSecret(change) && old.secretAt !== 'servers' && { secretAt: ask }),
      })),
    onNext() {
      if (ask === answers.secretAt) answer({ isSecretLost: false })
      goTo(questionAfter(ask, situation))
    },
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
        onTick={(one, isTicked) => answer({ ticks: { ...ticks, [keyOf(one)]: isTicked } })}
      />
    ),
    stack: () => <AskStack {...shared} stack={stack} onChoose={(stack) => answer({ stack })} />,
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
    address: () => <AskAddress {...shared} onChoose={chooseRole} />,
    alerts: () => (
      <Question title={`Who is alerted about ${domainOf(discovery)}?`}>
        <ChooseAlerting
          customerId={customerId}
          policyId={existing[0]?.escalation_policy_id ?? null}
          submit="Create monitors"
          beside={back}
          alerting={answers.alerting}
          onChange={(change) => answer((old) => ({ alerting: { ...old.alerting, ...change } }))}
          onChosen={(policyId) => create(monitorsOf(selection), policyId).then(forget)}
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

/** They last as long as the browser's tab, the session, or until the monitors are created. */
function useAnswers(item: string, monitors: readonly Monitor[], first: Answers) {
  const [answers, setAnswers] = useState<Answers>(() =>
    resumed(JSON.parse(storedInTab.read(item) ?? 'null') ?? first, first, monitors),
  )
  useLayoutEffect(() => storedInTab.write(item, JSON.stringify(withoutSecrets(answers))), [answers])
  return {
    answers,
    answer: (change: Partial<Answers> | ((old: Answers) => Partial<Answers>)) =>
      setAnswers((old) => ({ ...old, ...(typeof change === 'function' ? change(old) : change) })),
    forget: () => storedInTab.write(item, null),
  }
}

const forwardGuideFor = (stack: Stack | null): string =>
  stack === null || stack === 'plain' ? 'alias' : stack
