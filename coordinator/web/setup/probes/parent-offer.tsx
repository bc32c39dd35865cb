/** Offers the parent of a probe's domain for future probes, so that they need no visit to any responder. */
import { ActionError } from '../../parts/panel.tsx'
import { useAction, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

export function ParentOffer({ parent, onNamed }: { parent: string; onNamed: () => void }) {
  const { api, mayAct } = useSession()
  const [settings] = useLoad(() => api.get('/settings'), mayAct ? '' : null)
  const [naming, name] = useAction(async () => {
    const { return_domains } = await api.get('/settings')
    await api.send('PATCH', '/settings', { return_domains: [...return_domains, parent] })
    onNamed()
  })
  if (settings.state !== 'ready' || settings.value.locked.return_domains !== null) return null
  return (
    <div class="stack">
      <p>
        Will later probes also be below <strong>{parent}</strong>? If you name it now, responders that you
        install or update from now on reply to all of them.
      </p>
      <p class="actions">
        <button type="button" class="button" aria-disabled={naming.state === 'busy'} onClick={name}>
          Use it for future probes
        </button>
        <ActionError of={[naming]} />
      </p>
    </div>
  )
}
