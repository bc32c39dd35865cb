import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { monitorHref } from '../../links.ts'
import { ActionError } from '../../parts/panel.tsx'
import { PauseButtons } from '../../setup/monitors/pause.tsx'
import { useAction } from '../../state/hooks.ts'
import { useFetchMonitor } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'

export function MonitorActions({ monitor }: { monitor: Monitor }) {
  const { id, name, pause } = monitor
  const reload = useFetchMonitor(id)
  const hasPolicy = monitor.escalation_policy_id !== null || monitor.alerts_team
  return (
    <div class="actions">
      {pause === null && <TestNow monitor={monitor} />}
      {!pause?.suspended && (
        <PauseButtons of="monitors" id={id} name={name} pause={pause} monitor={monitor} onChange={reload} />
      )}
      <a class="button" href={`${monitorHref(id)}/settings`}>
        Edit monitor
      </a>
      {monitor.decision === 'pending' && (
        <a class="button" href={`${monitorHref(id)}/${hasPolicy ? 'install' : 'woken'}`}>
          Continue setup
        </a>
      )}
    </div>
  )
}

export function TestNow({ monitor, isPrimary = true }: { monitor: Monitor; isPrimary?: boolean }) {
  const { api, mayAct } = useSession()
  const [doing, start] = useAction(() => api.post(apiUrl('/monitors/:id/test', { id: monitor.id })))
  if (!mayAct) return null
  return (
    <>
      <button
        type="button"
        class={isPrimary ? 'button button-primary' : 'button'}
        aria-disabled={doing.state === 'busy'}
        onClick={start}
      >
        Test now
      </button>
      <p class="small quiet action-note" role="status">
        {doing.state === 'done' && 'Test started.'}
      </p>
      <ActionError of={[doing]} />
    </>
  )
}
