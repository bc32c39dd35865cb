import type { Monitor } from '../api/resources.ts'
import { Failure } from '../parts/panel.tsx'
import { useWarnings, type WarningFilter } from '../state/warnings.ts'
import { WarningRow } from './warning-row.tsx'

const shownMax = 50

export const MonitorWarnings = ({ monitor }: { monitor: Monitor }) => (
  <OpenWarnings of={{ monitor_id: monitor.id }} />
)

export function OpenWarnings({ of }: { of: WarningFilter }) {
  const [loading, reload] = useWarnings({ ...of, state: 'open' }, shownMax)
  if (loading.state === 'failed') return <Failure sentence={loading.sentence} onRetry={reload} />
  if (loading.state === 'loading' || loading.value.items.length === 0) return null
  return (
    <ul class="monitor-warnings" aria-label="Warnings">
      {loading.value.items.map((warning) => (
        <WarningRow key={warning.id} warning={warning} />
      ))}
    </ul>
  )
}
