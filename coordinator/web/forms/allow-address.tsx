/** Offers to allow the private address that a field was refused for, and then submits the form again. */
import { useRef } from 'preact/hooks'
import { ActionError } from '../parts/panel.tsx'
import { useAction, useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { useForm } from './form.tsx'

export function AllowAddress({ name }: { name: string }) {
  const { me } = useSession()
  const addresses = useForm().errors.find(({ field }) => field === name)?.allowable_addresses
  if (addresses === undefined) return null
  if (me.scope === 'operator') return <Offer addresses={addresses} />
  return <p class="field-wide field-hint">Ask your provider to allow it.</p>
}

function Offer({ addresses }: { addresses: string[] }) {
  const { api, hasOneCustomer } = useSession()
  const button = useRef<HTMLButtonElement>(null)
  const [loading] = useLoad(() => api.get('/settings'), '')
  const [doing, allow] = useAction(async () => {
    // Read again, because the request replaces the whole list.
    const { destination_networks: before, etag } = await api.get('/settings')
    await api.patch('/settings', { destination_networks: [...before, ...addresses] }, etag)
    button.current?.form?.requestSubmit()
  })
  if (loading.state !== 'ready') return null
  const variable = loading.value.locked.destination_networks
  const listed = addresses.join(' and ')
  if (variable)
    return (
      <p class="field-wide field-hint">
        To allow it, add {listed} to <code>{variable}</code> and restart Mailscout.
      </p>
    )
  return (
    <div class="field-wide actions">
      <button ref={button} type="button" class="button" onClick={allow}>
        Allow {listed}
      </button>
      {!hasOneCustomer && <p class="field-hint">Every customer can then send requests there.</p>}
      <ActionError of={[doing]} />
    </div>
  )
}
