/** Offers Quick to a Classic monitor, where that alerts sooner. */
import { amount } from '../../../core/text/numbers.ts'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { previewChange } from '../../costs/monitors.ts'
import { ActionError } from '../../parts/panel.tsx'
import { useAction, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { seconds } from '../../text/time.ts'

export function QuickOffer({ monitor: { id, etag, preset, daily_budget } }: { monitor: Monitor }) {
  const { api, mayAct, dispatch } = useSession()
  const [preview] = useLoad(
    () => previewChange(api, { monitor_ids: [id], preset: 'quick' }),
    mayAct && preset === 'classic' && !daily_budget ? `${id} ${etag}` : null,
  )
  const [doing, start] = useAction(async () => {
    const changed = await api.send('PATCH', apiUrl('/monitors/:id', { id }), { preset: 'quick' })
    dispatch({ type: 'monitors_loaded', monitors: [changed] })
  })
  const { before, after } = (preset === 'classic' && preview.state === 'ready' && preview.value[0]) || {}
  if (!after?.detection_bound_s || after.detection_bound_s >= (before?.detection_bound_s ?? 0)) return null
  const { received, sent } = after.messages_per_day
  return (
    <p class="actions quick-offer">
      <button type="button" class="button" aria-disabled={doing.state === 'busy'} onClick={start}>
        Switch to Quick
      </button>
      <span class="quiet action-note">
        Alerts within {seconds(Math.ceil(after.detection_bound_s))} instead of{' '}
        {seconds(Math.ceil(before?.detection_bound_s ?? 0))}, with {amount(Math.max(received, sent))} messages
        a day
      </span>
      <ActionError of={[doing]} />
    </p>
  )
}
