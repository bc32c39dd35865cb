/** Lists who sees every customer, and offers to limit each of them to the first. */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { Static } from 'typebox'
import type { OperatorAccess } from '../../contract/access/operator-access.ts'
import { holderKinds } from '../../core/access/operator-access.ts'
import { apiUrl } from '../api/routes.ts'
import { ActionError, Loaded } from '../parts/panel.tsx'
import { useAction, useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { Button } from './credential-form.tsx'

/** For the places that add a customer. */
export function BeforeSecondCustomer() {
  const { hasOneCustomer, me } = useSession()
  const title = 'These will also see every customer that you add'
  if (!hasOneCustomer || me.scope !== 'operator') return null
  return (
    <Holders>
      {(list) => (
        <section class="field-wide stack" aria-label={title}>
          <p class="strong">{title}:</p>
          {list}
        </section>
      )}
    </Holders>
  )
}

export const WhoSeesAll = ({ onLimited }: { onLimited: () => void }) => (
  <Holders onLimited={onLimited}>
    {(list) => (
      <details class="disclose">
        <summary>Who else sees all customers</summary>
        {list}
      </details>
    )}
  </Holders>
)

type Props = { onLimited?: () => void; children: (list: ComponentChildren) => ComponentChildren }

/** Shows nothing if there are none. */
function Holders({ onLimited = () => {}, children }: Props) {
  const { api } = useSession()
  return (
    <Loaded of={useLoad(() => api.get('/operator-access'), '')} what="who sees all customers">
      {({ first_customer: first, holders }) =>
        first !== null &&
        holders.length > 0 &&
        children(
          <div class="stack operator-access">
            {holders.map((holder) => (
              <Holder key={holder.id} holder={holder} customer={first} onLimited={onLimited} />
            ))}
            <p class="quiet">
              Limiting signs them out and takes away the installation’s settings. Only a new invitation or key
              undoes it.
            </p>
          </div>,
        )
      }
    </Loaded>
  )
}

type HolderProps = {
  holder: Static<typeof OperatorAccess>['holders'][number]
  customer: { id: string; name: string }
  onLimited: () => void
}

function Holder({ holder: { id, name, kind, scope }, customer, onLimited }: HolderProps) {
  const { api } = useSession()
  const [isLimited, setLimited] = useState(false)
  const [doing, limit] = useAction(async () => {
    await api.post(apiUrl('/operator-access/:id/limit', { id }), { customer_id: customer.id })
    setLimited(true)
    onLimited()
  })
  const rights = `can ${scope === 'read' ? 'read' : 'change'} everything`
  return (
    <div class="actions">
      <span>
        {name ?? `…${id.slice(-6)}`}
        <span class="fact-note" aria-live="polite">
          {holderKinds[kind]}, {isLimited ? `now sees only ${customer.name}` : rights}
        </span>
      </span>
      {kind === 'single_sign_on' ? (
        <span class="quiet">To limit, change MAILSCOUT_OIDC_ROLES</span>
      ) : (
        !isLimited && <Button onClick={limit}>Limit to {customer.name}</Button>
      )}
      <ActionError of={[doing]} />
    </div>
  )
}
