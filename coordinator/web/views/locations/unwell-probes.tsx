import { probeHref } from '../../links.ts'
import { useUnwellProbes } from '../../state/probe-summaries.ts'
import { fewNames } from '../../text/locations.ts'

/** For the overview. The monitors stay up when a whole region is cut off, so nothing else there names it. */
export function UnwellProbes() {
  const unwell = useUnwellProbes()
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
