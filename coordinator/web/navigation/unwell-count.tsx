import { secondMs } from '../../../common/durations.ts'
import { isUnwell } from '../../core/fleet/probe-status.ts'
import { useProbeSummaries } from '../state/probe-summaries.ts'

export function UnwellCount() {
  const [loading] = useProbeSummaries(30 * secondMs)
  const unwell = loading.state === 'ready' ? loading.value.filter(({ status }) => isUnwell(status)) : []
  if (unwell.length === 0) return null
  return (
    <span class="open-count num">
      {unwell.length}
      <span class="hidden"> unhealthy</span>
    </span>
  )
}
