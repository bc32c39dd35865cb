import { secondMs } from '../../../../common/durations.ts'
import { isUnwell } from '../../../core/fleet/probe-status.ts'
import { probeHref } from '../../links.ts'
import { useProbeSummaries } from '../../state/probe-summaries.ts'
import { fewNames } from '../../text/locations.ts'

/** For the overview. The monitors stay up when a whole region is cut off, so nothing else there names it. */
export function UnwellProbes() {
  const [loading] = useProbeSummaries(30 * secondMs)
  const unwell = loading.state === 'ready' ? loading.value.filter(({ status }) => isUnwell(status)) : []
  const [first, second] = unwell
  if (first === undefined) return null
  const state = unwell.every(({ status }) => status === 'offline') ? 'offline' : 'unhealthy'
  return (
    <span>
      <a class="tone-warn strong" href={second ? '#/probes' : probeHref(first.id)}>
        {fewNames(unwell.map(({ name }) => name))} {second ? 'are' : 'is'} {state}
      </a>
    </span>
  )
}
