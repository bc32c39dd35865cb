/** A discovery's proposals as check boxes. */
import { useId } from 'preact/hooks'
import type { Proposal } from '../../api/resources.ts'
import { tlsText } from '../../text/kinds.ts'
import { keyOf } from './selection.ts'

type Props = {
  label: string
  proposals: readonly Proposal[]
  ticked: readonly Proposal[]
  monitored: readonly Proposal[]
  onTick: (proposal: Proposal, isTicked: boolean) => void
}

export function ProposalList({ label, proposals, ticked, monitored, onTick }: Props) {
  const id = useId()
  return (
    <ul class="proposals" aria-label={label}>
      {proposals.map((proposal, index) => {
        const { monitor, status, detail } = proposal
        const exists = monitored.includes(proposal)
        const isTrouble = !exists && status !== 'ok'
        return (
          <li key={keyOf(proposal)}>
            <label class="check">
              <input
                type="checkbox"
                aria-describedby={`${id}-${index}`}
                checked={ticked.includes(proposal)}
                disabled={exists}
                onChange={(event) => onTick(proposal, event.currentTarget.checked)}
              />
              {monitor.name}
            </label>
            <p id={`${id}-${index}`} class="small quiet">
              {facts(proposal)}
              <span class={isTrouble ? 'tone-warn strong' : undefined}>
                {exists ? 'Already monitored.' : detail}
              </span>
              {isTrouble &&
                status === 'untrusted' &&
                !ticked.includes(proposal) &&
                ' Tick it to see the certificate.'}
            </p>
          </li>
        )
      })}
    </ul>
  )
}

function facts({ role, monitor, sources }: Proposal): string {
  const { port, tls = '' } = monitor.target as { port?: number; tls?: string }
  if (role === 'domain') return ''
  return `Port ${port}, ${tlsText[tls]}${sources.includes('guess') ? ', name guessed' : ''}. `
}
