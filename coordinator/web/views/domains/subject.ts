/** What the page of a domain or mail system is about, and what all its tabs need. */
import { useRef } from 'preact/hooks'
import type { Api } from '../../api/client.ts'
import type { DomainDetail, Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { type Loading, useLoad, useRound } from '../../state/hooks.ts'
import type { MonitorList } from '../../state/monitors.ts'
import { type Group, groupKey } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'

export type TabProps = {
  of: Group
  list: Pick<MonitorList, 'monitors' | 'more'>
  /** Null if no monitor tests a domain. */
  checks: [Loading<DomainDetail | null>, () => void]
}

/** Domain checks have no events, so they are polled. */
const reloadMs = 5000

export function useChecks(of: Group, monitors: readonly Monitor[]): TabProps['checks'] {
  const { api } = useSession()
  const withDomain = monitors.filter(({ target }) => (target.address ?? target.domain) !== undefined)
  const [firstId] = withDomain.map(({ id }) => id).sort()
  const key = `${groupKey(of)} ${firstId}`
  const known = useRef<Record<string, string | undefined>>({})
  const load = async () => {
    known.current[key] ??= (await findDomain(api, of, firstId))?.id
    const id = known.current[key]
    return id === undefined ? null : await api.get(apiUrl('/domains/:id', { id }))
  }
  return useLoad(load, key, useRound(reloadMs))
}

/** A mail system that is not named after a domain shows that of its oldest monitor. */
async function findDomain(api: Api, { customer_id, group }: Group, monitor_id: string | undefined) {
  const [named] = (await api.list(apiUrl('/domain-summaries', { customer_id, name: group }), 1)).items
  if (named !== undefined || monitor_id === undefined) return named
  return (await api.list(apiUrl('/domains', { monitor_id }), 1)).items[0]
}
