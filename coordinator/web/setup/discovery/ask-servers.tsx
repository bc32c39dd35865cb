import type { Proposal } from '../../api/resources.ts'
import { Question } from '../steps.tsx'
import { Obstacles, ServerAdvice } from './advice.tsx'
import { Answer, type AskProps, SecretLost } from './answer.tsx'
import { Certificates, Login } from './details.tsx'
import { ProposalList } from './proposals.tsx'
import { domainOf, isDelivery, isPreselected, monitorsOf, passwordHosts, serversError } from './selection.ts'
import { useValidation } from './validation.ts'

type Props = AskProps & {
  monitored: readonly Proposal[]
  onTick: (proposal: Proposal, isTicked: boolean) => void
}

export function AskServers({
  found,
  customerId,
  isSecretLost,
  selection: whole,
  monitored,
  onTick,
  onType,
  ...rest
}: Props) {
  const { discovery, settings, renewal } = found
  const selection = { ...whole, ticked: whole.ticked.filter((one) => !isDelivery(one)) }
  const services = discovery.proposals.filter((one) => !isDelivery(one))
  const usual = services.some(isPreselected) ? services.filter(isPreselected) : services
  const others = services.filter((one) => !usual.includes(one))
  const broken = others.filter(({ status }) => status !== 'ok').length
  const list = { ticked: selection.ticked, monitored, onTick }
  const validation = useValidation(customerId, monitorsOf(selection))
  const takesLogin = passwordHosts(selection.ticked).length > 0
  return (
    <Question
      title={`Which servers of ${domainOf(discovery)} should be checked?`}
      about={discovery.provider && `Its mail is at ${discovery.provider}.`}
    >
      <Obstacles discovery={discovery} settings={settings} onAllowed={renewal.searchAgain} />
      <Answer error={serversError(selection)} validation={validation} {...rest}>
        <ProposalList label="Service checks" proposals={usual} {...list} />
        <div>
          {others.length > 0 && (
            <details
              class="disclose"
              open={others.some((one) => selection.ticked.includes(one)) || undefined}
            >
              <summary>
                Other servers ({others.length}
                {broken > 0 && `, of which ${broken} failed the check`})
              </summary>
              <ProposalList label="Other servers" proposals={others} {...list} />
            </details>
          )}
          {(takesLogin || discovery.advice.some(({ code }) => code === 'oauth_required')) && (
            <details class="disclose" open={isSecretLost || undefined}>
              <summary>Also test a login</summary>
              <div class="stack">
                {isSecretLost && <SecretLost />}
                <ServerAdvice discovery={discovery} />
                <Login selection={selection} onType={onType} discovery={discovery} />
              </div>
            </details>
          )}
        </div>
        <Certificates selection={selection} onType={onType} />
      </Answer>
    </Question>
  )
}
