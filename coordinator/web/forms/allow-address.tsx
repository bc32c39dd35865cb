/** Offers to allow a private address. */

import { useRef } from 'preact/hooks'
import { apiUrl } from '../api/routes.ts'
import { ActionError } from '../parts/panel.tsx'
import { useAction, useDebounced, useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { useForm } from './form.tsx'

/** For a URL that the form was refused for. It then submits the form again. */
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

/** Long enough that few half-typed names are looked up. */
const typingMs = 500

type HostsProps = { hosts: readonly string[]; onAllowed?: () => Promise<unknown> }

/** For mail servers, which are saved whatever their address, but are not tested while that is private. */
export function AllowHosts({ hosts, onAllowed }: HostsProps) {
  const { api, me, hasOneCustomer } = useSession()
  const named = [...new Set(hosts)].filter((host) => host !== '')
  const asked = useDebounced(named.join(), typingMs)
  const [loading, reload] = useLoad(
    () => Promise.all(named.map((host) => api.get(apiUrl('/monitors/private-addresses', { host })))),
    me.scope === 'operator' ? asked : null,
  )
  const found = loading.state === 'ready' && asked === named.join() ? loading.value : []
  const addresses = [...new Set(found.flatMap((one) => one.addresses))]
  const [doing, allow] = useAction(async () => {
    // Read again, because the request replaces the whole list.
    const { monitored_networks: before, etag } = await api.get('/settings')
    await api.patch('/settings', { monitored_networks: [...new Set([...before, ...addresses])] }, etag)
    await onAllowed?.()
    reload()
  })
  if (addresses.length === 0) return null
  const listed = addresses.join(' and ')
  if (!found[0]?.has_built_in_probe)
    return (
      <p class="field-wide field-hint">
        {listed} is private. A probe tests it only if it is in that probe’s{' '}
        <code>MAILSCOUT_ALLOW_TARGETS</code>.
      </p>
    )
  return (
    <div class="field-wide actions">
      <button type="button" class="button" aria-disabled={doing.state === 'busy'} onClick={allow}>
        Allow {listed}
      </button>
      <p class="field-hint">
        A private address is not tested until it is allowed.
        {!hasOneCustomer && ' Every customer can then monitor it.'}
      </p>
      <ActionError of={[doing]} />
    </div>
  )
}
