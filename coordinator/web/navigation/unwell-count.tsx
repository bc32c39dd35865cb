import { useUnwellProbes } from '../state/probe-summaries.ts'

export function UnwellCount() {
  const unwell = useUnwellProbes()
  if (unwell.length === 0) return null
  return (
    <span class="open-count num">
      {unwell.length}
      <span class="hidden"> unhealthy</span>
    </span>
  )
}
