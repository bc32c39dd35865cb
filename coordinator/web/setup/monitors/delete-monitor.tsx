import { setupOf } from '../../../../common/monitor-types/kinds.ts'
import type { Setup } from '../../../../common/monitor-types/monitor-type.ts'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { ConfirmDeletion } from '../../parts/confirm-deletion.tsx'
import { useSession } from '../../state/session.tsx'

const leftBehind: Record<Setup, string> = {
  responder: ' The responder stays on the mail server until you remove it.',
  forward: ' The forwarding rule stays until you remove it.',
  nothing: '',
}

export function DeleteMonitor({ monitor: { id, name, kind } }: { monitor: Monitor }) {
  const { api, dispatch, reload, backHref } = useSession()
  const remove = async () => {
    await api.send('DELETE', apiUrl('/monitors/:id', { id }))
    // Wait until this page is left, or it would request the deleted monitor again.
    addEventListener('hashchange', () => dispatch({ type: 'deleted', id }), { once: true })
    location.replace(backHref)
    reload()
  }
  const preview = apiUrl('/monitors/:id/deletion', { id })
  return (
    <ConfirmDeletion button="Delete" title={`Delete ${name}?`} preview={preview} act={remove}>
      <p>
        This stops all tests and deletes the monitor’s settings, password and charts. Past incidents are kept.
        {leftBehind[setupOf(kind)]}
      </p>
    </ConfirmDeletion>
  )
}
