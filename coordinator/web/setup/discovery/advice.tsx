/** A discovery's advice, with its remedy in place for those who may apply it. */
import type { ComponentChildren } from 'preact'
import { builtInProbeId } from '../../../core/operations/built-in.ts'
import type { Discovery, Settings } from '../../api/resources.ts'
import { withQuery } from '../../links.ts'
import { ActionError } from '../../parts/panel.tsx'
import { useAction } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

const textsOf = ({ advice }: Discovery, ...codes: Discovery['advice'][number]['code'][]): string[] =>
  advice.filter(({ code }) => codes.includes(code)).map(({ text }) => text)

const Notice = ({ children }: { children: ComponentChildren }) => (
  <p class="notice tone-warn discovered">
    <span>{children}</span>
  </p>
)

type ObstaclesProps = { discovery: Discovery; settings: Settings | null; onAllowed: () => Promise<void> }

/** What kept the probe from finding servers. `settings` is null for a user who may not change them. */
export function Obstacles({ discovery, settings, onAllowed }: ObstaclesProps) {
  const { private_addresses: addresses, probe_id } = discovery
  const unusable = textsOf(discovery, 'source_unusable')
  return (
    <>
      {textsOf(discovery, 'no_mx').map((text) => (
        <Notice key={text}>{text}</Notice>
      ))}
      {addresses.length > 0 &&
        (settings === null ? (
          <Notice>{privateText(addresses)} Ask the operator to allow it.</Notice>
        ) : probe_id === builtInProbeId ? (
          <AllowNetwork addresses={addresses} onAllowed={onAllowed} />
        ) : (
          <Notice>{textsOf(discovery, 'private_address')}</Notice>
        ))}
      {unusable.length > 0 && (
        <details class="disclose discovered">
          <summary>Sources that could not be used</summary>
          <ul class="bullets quiet">
            {unusable.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </details>
      )}
    </>
  )
}

const privateText = (addresses: readonly string[]): string =>
  `This domain has a server at a private address (${addresses.join(', ')}), which is not tested until ` +
  'it is allowed.'

function AllowNetwork({ addresses, onAllowed }: { addresses: string[]; onAllowed: () => Promise<void> }) {
  const { api, hasOneCustomer } = useSession()
  const [doing, allow] = useAction(async () => {
    // Read again, because the request replaces the whole list.
    const { monitored_networks: before, etag } = await api.get('/settings')
    await api.patch('/settings', { monitored_networks: [...new Set([...before, ...addresses])] }, etag)
    await onAllowed()
  })
  return (
    <div class="notice tone-warn discovered">
      <div class="stack">
        <p>
          {privateText(addresses)} {!hasOneCustomer && 'Every customer can then monitor it.'}
        </p>
        <div class="actions">
          <button type="button" class="button" aria-disabled={doing.state === 'busy'} onClick={allow}>
            Allow and search again
          </button>
          <p class="action-note" role="status">
            {doing.state === 'busy' && 'Searching. This takes up to 20 seconds…'}
          </p>
          <ActionError of={[doing]} />
        </div>
      </div>
    </div>
  )
}

/** What limits the logins of service checks. */
export function ServerAdvice({ discovery }: { discovery: Discovery }) {
  const { customer } = useSession().route.params
  const byHand = withQuery('#/monitors/new/single', { customer, kind: 'imap' })
  return (
    <>
      {textsOf(discovery, 'oauth_required', 'app_password').map((text) => (
        <Notice key={text}>
          {text} <a href={byHand}>Add a monitor with OAuth by hand</a>
        </Notice>
      ))}
    </>
  )
}
