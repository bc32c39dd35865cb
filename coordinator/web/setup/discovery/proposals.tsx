/** A discovery's proposals as check boxes, and its advice with links to the settings that help. */
import { useId } from 'preact/hooks'
import { builtInProbeId } from '../../../core/operations/built-in.ts'
import type { Discovery, Proposal } from '../../api/resources.ts'
import { settingsHref, withQuery } from '../../links.ts'
import { useSession } from '../../state/session.tsx'
import { tlsText } from '../../text/kinds.ts'
import { mailAccountPath } from '../settings/mail-account.tsx'
import { monitoredNetworks } from '../settings/networks.tsx'

type Remedy = { href: string; text: string }

/** The settings pages configure only the built-in probe. Other probes get their settings at startup. */
function remedyFor(code: Discovery['advice'][number]['code'], hasBuiltIn: boolean): Remedy | undefined {
  if (code === 'port_25_blocked' || code === 'no_return_mail')
    return hasBuiltIn
      ? { href: settingsHref(mailAccountPath), text: 'Set up the account for test messages' }
      : { href: '#/probes/new', text: 'Add a probe with a relay' }
  if (code === 'private_address' && hasBuiltIn)
    return { href: settingsHref(monitoredNetworks.path), text: 'Allow private networks' }
  return undefined
}

export function AdviceList({ discovery }: { discovery: Discovery }) {
  const { me, state, route } = useSession()
  const byHand = {
    href: withQuery('#/monitors/new/single', { customer: route.params.customer, kind: 'imap' }),
    text: 'Add a monitor with OAuth by hand',
  }
  const hasBuiltIn = (state.probes?.get(builtInProbeId)?.state ?? 'retired') !== 'retired'
  const minor = discovery.advice.filter(({ code }) => code === 'source_unusable')
  return (
    <>
      {discovery.advice
        .filter((advice) => !minor.includes(advice))
        .map(({ code, text }) => {
          const isOfLogin = code === 'oauth_required' || code === 'app_password'
          const remedy = isOfLogin ? byHand : me.scope === 'operator' && remedyFor(code, hasBuiltIn)
          return (
            <p key={code} class="notice tone-warn discovered">
              <span>
                {text} {remedy && <a href={remedy.href}>{remedy.text}</a>}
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
  return `Port ${port}, ${tlsText[tls]}${sources.includes('guess') ? ', name guessed' : ''}. `
}
