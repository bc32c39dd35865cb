/** Lists who sees every customer, and offers to limit each of them to one. */

import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { Static } from 'typebox'
import type { OperatorAccess } from '../../contract/access/operator-access.ts'
import { holderKinds } from '../../core/access/operator-access.ts'
import { apiUrl } from '../api/routes.ts'
import { ConfirmButtons, Dialog } from '../parts/dialog.tsx'
import { Loaded } from '../parts/panel.tsx'
import { type Option, Select } from '../parts/select.tsx'
import { useLoad } from '../state/hooks.ts'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'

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
          </div>,
        )
      }
    </Loaded>
  )
}

type HolderProps = {
  holder: Static<typeof OperatorAccess>['holders'][number]
  customer: Option
  onLimited: () => void
}

function Holder({ holder, customer: first, onLimited }: HolderProps) {
  const { id, name, kind, scope } = holder
  const { hasOneCustomer } = useSession()
  const [limitedTo, setLimitedTo] = useState<string>()
  const shownName = name ?? `…${id.slice(-6)}`
  const rights = `can ${scope === 'read' ? 'read' : 'change'} everything`
  const onDone = (customer: Option) => {
    setLimitedTo(customer.name)
    onLimited()
  }
  return (
    <div class="actions">
      <span>
        {shownName}
        <span class="fact-note" aria-live="polite">
          {holderKinds[kind]}, {limitedTo === undefined ? rights : `now sees only ${limitedTo}`}
        </span>
      </span>
      {kind === 'single_sign_on' && <span class="quiet">To limit, change MAILSCOUT_OIDC_ROLES</span>}
      {kind !== 'single_sign_on' && limitedTo === undefined && (
        <Dialog
          button={`Limit to ${hasOneCustomer ? first.name : 'one customer'}`}
          title={`Limit ${shownName}?`}
        >
          {(close) => (
            <Limit id={id} only={hasOneCustomer ? first : undefined} close={close} onDone={onDone} />
          )}
        </Dialog>
      )}
    </div>
  )
}

type LimitProps = { id: string; only: Option | undefined; close: () => void; onDone: (to: Option) => void }

function Limit({ id, only, close, onDone }: LimitProps) {
  const { api } = useSession()
  const customers = useAll('/customers')
  const [chosen, choose] = useState(only)
  const limit = async (customer: Option) => {
    await api.post(apiUrl('/operator-access/:id/limit', { id }), { customer_id: customer.id })
    close()
    onDone(customer)
  }
  return (
    <>
      {only === undefined && (
        <Loaded of={customers} what="the customers">
          {(options) => (
            <Select
              label="Customer"
              none="Choose…"
              options={options}
              value={chosen?.id}
              onChange={(picked) => choose(options.find((one) => one.id === picked))}
            />
          )}
        </Loaded>
      )}
      <p>
        This ends their sessions, and takes away the installation’s settings and all other customers. Only a
        new invitation or key undoes it.
      </p>
      {chosen === undefined ? (
        <p>
          <button type="button" class="button" onClick={close}>
            Cancel
          </button>
        </p>
      ) : (
        <ConfirmButtons yes="Limit now" no="Cancel" act={() => limit(chosen)} close={close} />
      )}
    </>
  )
}
