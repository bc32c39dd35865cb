/** Who manages the mail server, and which delivery test it gets. */
import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'
import { type Stack, stackTitles } from '../../../core/monitors/discovery/stacks.ts'
import type { Proposal } from '../../api/resources.ts'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { Question } from '../steps.tsx'
import { Answer, type AskProps } from './answer.tsx'
import { WhoCanHelp } from './ask-account.tsx'
import { domainOf, isDelivery, lacksAccount } from './selection.ts'

type StackProps = AskProps & { stack: Stack | null; onChoose: (stack: Stack | null) => void }

export function AskStack({ found, stack, onChoose, onNext, back }: StackProps) {
  const { plain, ...managed } = stackTitles
  return (
    <Question
      title={`What runs the mail of ${domainOf(found.discovery)}?`}
      about="Its servers do not say. The answer decides which test survives their next update."
    >
      <Answer onNext={onNext} back={back}>
        <div class="fields">
          <Select
            label="Mail system"
            none="Something else, or I do not know"
            options={optionsFrom({ plain, ...managed })}
            value={stack ?? ''}
            onChange={(chosen) => onChoose((chosen || null) as Stack | null)}
          />
        </div>
      </Answer>
    </Question>
  )
}

const methods = [
  {
    role: 'forward',
    title: 'Forward',
    about: 'You forward one address to Mailscout. Nothing is installed, and no password is needed.',
  },
  {
    role: 'roundtrip',
    title: 'Responder',
    about:
      'You install it on the mail server, as root. It also times each direction. Not for hosting panels.',
  },
  {
    role: 'mailbox',
    title: 'Mailbox check',
    about: 'Mailscout logs in to a mailbox, finds its message and deletes it. Needs the login.',
  },
] as const

type Props = AskProps & {
  offered: readonly Proposal[]
  monitored: readonly Proposal[]
  recommended: Proposal['role']
  /** The domain has a delivery test already. */
  hasDelivery: boolean
  onChoose: (role: Proposal['role'] | 'none') => void
}

export function AskDelivery(props: Props) {
  const { found, selection, offered, monitored, recommended, hasDelivery, onChoose, onNext, back } = props
  const group = useId()
  const chosen = selection.ticked.find(isDelivery)
  const chosenRole = chosen?.role === 'two_way' ? 'mailbox' : chosen?.role
  const error =
    selection.ticked.length === 0 ? 'Choose a delivery test, or go back and tick a server.' : undefined
  const proposed = found.discovery.proposals.filter(isDelivery)
  return (
    <Question
      title="How should delivery be tested?"
      about="Only a real message shows that mail gets through."
    >
      <Answer error={error} onNext={onNext} back={back}>
        <div class="presets methods" role="radiogroup" aria-label="Delivery test">
          {methods.flatMap(({ role, title, about }) => {
            const proposal = proposed.find((one) => one.role === role)
            if (proposal === undefined) return []
            const isOffered = offered.includes(proposal)
            const whyNot = monitored.includes(proposal) ? 'This test exists already.' : proposal.detail
            return (
              <Method
                key={role}
                group={group}
                title={title}
                isOffered={isOffered}
                isChosen={role === chosenRole}
                isRecommended={isOffered && role === recommended}
                onChoose={() => onChoose(role)}
              >
                {isOffered ? about : whyNot}
              </Method>
            )
          })}
          <Method group={group} title="No delivery test" isChosen={!chosen} onChoose={() => onChoose('none')}>
            {hasDelivery ? 'This domain has one already.' : 'Only the servers are checked.'}
          </Method>
        </div>
        {chosen === undefined && !hasDelivery && (
          <p class="notice tone-warn">
            Nobody is then alerted if mail is rejected, stuck in the queue, dropped by a filter or filed as
            spam. A server goes on answering through all of these.
          </p>
        )}
        {chosen !== undefined && lacksAccount(chosen) && (
          <p class="quiet">
            Mailscout has no mail server of its own. To send its tests and get them back, it needs a spare
            mail account at another provider. You enter that next, once for all domains.
          </p>
        )}
        {offered.length === 0 && proposed.some(lacksAccount) && <WhoCanHelp settings={found.settings} />}
      </Answer>
    </Question>
  )
}

type MethodProps = {
  group: string
  title: string
  isChosen: boolean
  isOffered?: boolean
  isRecommended?: boolean
  onChoose: () => void
  children: ComponentChildren
}

function Method({
  group,
  title,
  isChosen,
  isOffered = true,
  isRecommended,
  onChoose,
  children,
}: MethodProps) {
  const id = useId()
  return (
    <label class={isChosen ? 'preset chosen' : 'preset'}>
      <input
        type="radio"
        name={group}
        aria-labelledby={id}
        aria-describedby={`${id}-about`}
        checked={isChosen}
        disabled={!isOffered}
        onChange={onChoose}
      />
      <span>
        <strong id={id}>{title}</strong>
        {isRecommended && <span class="badge tone-good">Recommended</span>}
        <span id={`${id}-about`} class="fact-note">
          {children}
        </span>
      </span>
    </label>
  )
}
