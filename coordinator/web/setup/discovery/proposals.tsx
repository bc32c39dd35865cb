/** A discovery's proposals as check boxes, and its advice with links to the settings that help. */
import { useId } from 'preact/hooks'
import type { Discovery, Proposal } from '../../api/resources.ts'
import { settingsHref } from '../../links.ts'
import { useSession } from '../../state/session.tsx'
import { tlsWords } from '../../words/kinds.ts'

const mailAccount = { href: settingsHref('mail-account'), words: 'Set up the mail account' }
const remedies: Partial<Record<Discovery['advice'][number]['code'], { href: string; words: string }>> = {
  port_25_blocked: mailAccount,
  no_return_mail: mailAccount,
  private_address: { href: settingsHref('monitored-networks'), words: 'Allow private networks' },
}

export function AdviceList({ discovery }: { discovery: Discovery }) {
  const { me } = useSession()
  const minor = discovery.advice.filter(({ code }) => code === 'source_unusable')
  return (
    <>
      {discovery.advice
        .filter((advice) => !minor.includes(advice))
        .map(({ code, text }) => {
          const remedy = me.scope === 'operator' && remedies[code]
          return (
            <p key={code} class="notice tone-warn discovered">
              <span>
                {text} {remedy && <a href={remedy.href}>{remedy.words}</a>}
              </span>
            </p>
          )
        })}
      {minor.length > 0 && (
        <details class="disclose discovered">
          <summary>Sources that could not be used</summary>
          <ul class="bullets quiet">
            {minor.map(({ text }) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </details>
      )}
    </>
  )
}

type ListProps = {
  proposals: readonly Proposal[]
  ticked: readonly Proposal[]
  /** Those that have a monitor already. */
  monitored: readonly Proposal[]
  onToggle: (proposal: Proposal) => void
}

export function ProposalList({ proposals, ticked, monitored, onToggle }: ListProps) {
  const id = useId()
  return (
    <ul class="proposals" aria-label="Proposed monitors">
      {proposals.map((proposal, index) => {
        const { monitor, status } = proposal
        const exists = monitored.includes(proposal)
        const isTrouble = !exists && status !== 'ok' && status !== 'untested'
        return (
          <li key={index}>
            <label class="check">
              <input
                type="checkbox"
                aria-describedby={`${id}-${index}`}
                checked={ticked.includes(proposal)}
                disabled={exists || status === 'unavailable'}
                onChange={() => onToggle(proposal)}
              />
              {monitor.name}
            </label>
            <p id={`${id}-${index}`} class="small quiet">
              {facts(proposal)}
              <span class={isTrouble ? 'tone-warn strong' : undefined}>
                {exists ? 'Already monitored.' : proposal.detail}
              </span>
            </p>
          </li>
        )
      })}
    </ul>
  )
}

function facts({ monitor, sources }: Proposal): string {
  const { port, tls = '' } = monitor.target as { port?: number; tls?: string }
  if (port === undefined) return ''
  return `Port ${port}, ${tlsWords[tls]}${sources.includes('guess') ? ', name guessed' : ''}. `
}
