/** Creates the chosen monitors, and goes on to their first tests. */
import { useMemo } from 'preact/hooks'
import type { Monitor } from '../../api/resources.ts'
import { browser } from '../../browser.ts'
import { withQuery } from '../../links.ts'
import { useSession } from '../../state/session.tsx'
import type { NewMonitor } from './selection.ts'

/** A new mail system is created with all its monitors at once. An existing one gets them one by one. */
export function useCreate(
  customer_id: string,
  system: { id?: string; name: string },
  /** The `system` of the steps that set the delivery test up. */
  guide: string | null,
) {
  const { api, dispatch, reload } = useSession()
  const idempotencyKey = useMemo(browser.randomId, [])
  const added = useMemo(() => new Map<string, Monitor>(), [])
  const send = async (monitors: NewMonitor[], escalation_policy_id: string | null): Promise<Monitor[]> => {
    const shared = { customer_id, escalation_policy_id }
    if (system.id === undefined) {
      const body = { ...shared, name: system.name, monitors }
      return (await api.send('POST', '/mail-systems', body, idempotencyKey)).monitors
    }
    for (const monitor of monitors.filter(({ name }) => !added.has(name))) {
      const body = { ...shared, ...monitor, mail_system_id: system.id }
      added.set(monitor.name, await api.send('POST', '/monitors', body, `${idempotencyKey}-${added.size}`))
    }
    return [...added.values()]
  }
  return async (monitors: NewMonitor[], policyId: string | null) => {
    const created = await send(monitors, policyId)
    dispatch({ type: 'monitors_loaded', monitors: created })
    reload()
    const params = { monitors: created.map(({ id }) => id).join(), system: guide ?? undefined }
    // Replace the history entry, so that the Back button cannot create a second set of monitors.
    location.replace(withQuery('#/monitors/new/created', params))
  }
}
