import { secondMs } from '../../../common/durations.ts'
import type { ProbeSummary } from '../../contract/fleet/probe-summaries.ts'
import { isUnwell } from '../../core/fleet/probe-status.ts'
import { apiUrl } from '../api/routes.ts'
import { useLoad, useRound } from './hooks.ts'
import { refreshProbes, type Session, useSession } from './session.tsx'
import type { State } from './state.ts'

/** Includes probes that have not enrolled or count as one location, because the page explains just that. */
export const hasSeveralProbes = ({ probes }: State): boolean =>
  [...(probes?.values() ?? [])].filter(({ state }) => state !== 'retired').length > 1

/** A `version` for `useLoad`. The figures have no event, so it also changes with time. */
export function useProbesVersion(everyMs = 5 * secondMs): string {
  const probes = [...(useSession().state.probes?.values() ?? [])]
  const changes = probes.map((one) => [one.etag, one.state, one.drained_until, one.impairments.length])
  return JSON.stringify([useRound(everyMs), changes])
}

/** The session polls its probes less often, and a page must not call one both connected and offline. */
async function followOffline(
  { api, state, dispatch }: Session,
  summaries: readonly ProbeSummary[],
): Promise<void> {
  const isNews = ({ id, status }: ProbeSummary) =>
    status === 'offline' && state.probes?.get(id)?.state === 'connected'
  if (summaries.some(isNews)) await refreshProbes(api, state, dispatch)
}

export function useProbeSummaries(everyMs?: number) {
  const session = useSession()
  const readAll = async () => {
    const { items } = await session.api.list('/probe-summaries', Number.POSITIVE_INFINITY)
    await followOffline(session, items)
    return items
  }
  return useLoad(readAll, '', useProbesVersion(everyMs))
}

export function useProbeSummary(id: string) {
  const session = useSession()
  const read = async () => {
    const summary = await session.api.get(apiUrl('/probes/:id/summary', { id }))
    await followOffline(session, [summary])
    return summary
  }
  return useLoad(read, id, useProbesVersion())
}

export function useUnwellProbes() {
  const [loading] = useProbeSummaries(30 * secondMs)
  return loading.state === 'ready' ? loading.value.filter(({ status }) => isUnwell(status)) : []
}
