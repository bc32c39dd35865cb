import { secondMs } from '../../../common/durations.ts'
import { isUnwell } from '../../core/fleet/probe-status.ts'
import { useLoad, useRound } from './hooks.ts'
import { useSession } from './session.tsx'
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

export function useProbeSummaries(everyMs?: number) {
  const { api } = useSession()
  const readAll = async () => (await api.list('/probe-summaries', Number.POSITIVE_INFINITY)).items
  return useLoad(readAll, '', useProbesVersion(everyMs))
}

export function useUnwellProbes() {
  const [loading] = useProbeSummaries(30 * secondMs)
  return loading.state === 'ready' ? loading.value.filter(({ status }) => isUnwell(status)) : []
}
