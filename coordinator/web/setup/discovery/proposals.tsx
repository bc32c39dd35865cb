/** A discovery's proposals as check boxes. */
import { useId } from 'preact/hooks'
import type { Discovery, Proposal } from '../../api/resources.ts'
import { tlsText } from '../../text/kinds.ts'
import { isDelivery, keyOf } from './selection.ts'

/** In place of the API's sentence, which says what is lacking. That is asked for below the list. */
const deliveryText: Partial<Record<Proposal['role'], string>> = {
  roundtrip: 'Sends a test message, and a small responder on the mail server replies. You install it next.',
  mailbox: 'Sends a test message, finds it in the mailbox and deletes it. There is nothing to install.',
  two_way: 'Finds a test message in the mailbox, and also sends one from the account.',
}

type Props = {
  label: string
  proposals: readonly Proposal[]
  /** The role that is marked as recommended. */
  leading?: Discovery['delivery_test']
  offered: readonly Proposal[]
  ticked: readonly Proposal[]
  monitored: readonly Proposal[]
  onTick: (proposal: Proposal, isTicked: boolean) => void
}

export function ProposalList({ label, proposals, leading, offered, ticked, monitored, onTick }: Props) {
  const id = useId()
  return (
    <ul class="proposals" aria-label={label}>
      {proposals.map((proposal, index) => {
        const { role, monitor, status, detail } = proposal
        const exists = monitored.includes(proposal)
        const isTrouble = !exists && !isDelivery(proposal) && status !== 'ok'
        return (
          <li key={keyOf(proposal)}>
            <label class="check">
              <input
                type="checkbox"
                aria-describedby={`${id}-${index}`}
                checked={ticked.includes(proposal)}
                disabled={!offered.includes(proposal)}
                onChange={(event) => onTick(proposal, event.currentTarget.checked)}
              />
              {monitor.name}
            </label>
            {role === leading && offered.includes(proposal) && (
              <span class="badge tone-good">Recommended</span>
            )}
            <p id={`${id}-${index}`} class="small quiet">
              {facts(proposal)}
              <span class={isTrouble ? 'tone-warn strong' : undefined}>
                {exists ? 'Already monitored.' : (deliveryText[role] ?? detail)}
              </span>
              {isTrouble && status === 'untrusted' && !ticked.includes(proposal) && ' Tick it to add its CA.'}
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
  return `Port ${port}, ${tlsText[tls]}${sources.includes('guess') ? ', name guessed' : ''}. `
}
