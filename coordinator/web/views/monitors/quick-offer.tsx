/** Offers the preset Quick, where that alerts sooner than the monitor's present settings. */
import { isService } from '../../../../common/monitor-types/kinds.ts'
import { amount } from '../../../core/text/numbers.ts'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { ActionError } from '../../parts/panel.tsx'
import { targetQuery } from '../../setup/monitors/target-query.ts'
import { useAction, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { seconds } from '../../text/time.ts'

function previewPath(monitor: Monitor) {
  const { id, customer_id, kind, vantages, quorum, mode, hard_confirm_s, retest_wait_s, target } = monitor
  const kept = { kind, vantages, quorum, mode, hard_confirm_s, retest_wait_s }
  return apiUrl('/monitors/preview', {
    ...Object.fromEntries(Object.entries(kept).map(([name, value]) => [name, String(value)])),
    ...targetQuery(target),
    escalation_policy_id: monitor.escalation_policy_id ?? undefined,
    customer_id,
    monitor_id: id,
    preset: 'quick',
  })
}

export function QuickOffer({ monitor }: { monitor: Monitor }) {
  const { api, mayAct, dispatch } = useSession()
  const { id, kind, follow_up, daily_budget, period_s, detection_bound_s, vantages, verdicts } = monitor
  const path = previewPath(monitor)
  const [preview] = useLoad(() => api.get(path), mayAct && !isService(kind) && !daily_budget ? path : null)
  const [doing, start] = useAction(async () => {
    const changed = await api.send('PATCH', apiUrl('/monitors/:id', { id }), { preset: 'quick' })
    dispatch({ type: 'monitors_loaded', monitors: [changed] })
  })
  if (preview.state !== 'ready') return null
  const { detection_bound_s: boundS, messages_per_day, settings } = preview.value
  if (boundS === null || boundS >= detection_bound_s || (follow_up && settings.period_s >= period_s))
    return null
  const before = seconds(Math.ceil(detection_bound_s))
  // Both times assume that every location has a probe.
  const opening =
    vantages > 1 && verdicts.length < vantages ? `With all ${vantages} locations, alerts` : 'Alerts'
  return (
    <p class="actions quick-offer">
      <button type="button" class="button" aria-disabled={doing.state === 'busy'} onClick={start}>
        {follow_up ? 'Test more often' : 'Switch to Quick'}
      </button>
      <span class="quiet action-note">
        {opening} within {seconds(Math.ceil(boundS))} instead of {before}, with{' '}
        {amount(Math.max(messages_per_day.received, messages_per_day.sent))} messages a day
      </span>
      <ActionError of={[doing]} />
    </p>
  )
}
