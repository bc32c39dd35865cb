/** The Quick or Classic choice for the selected monitors, with warnings about sending limits. */
import { isService } from '../../../../common/monitor-types/kinds.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { SettingWarnings } from '../../parts/setting-warnings.tsx'
import { PresetChoice, usePresetPreviews } from '../monitors/preset-choice.tsx'
import { targetQuery } from '../monitors/target-query.ts'
import type { NewMonitor } from './selection.ts'

type Props = {
  customerId: string
  monitors: readonly NewMonitor[]
  preset: Preset
  onPreset: (preset: Preset) => void
  onInterval: (periodS: number) => void
}

export function Volumes({ customerId, monitors, preset, onPreset, onInterval }: Props) {
  const queries = monitors
    .filter(({ kind }) => !isService(kind))
    .map(({ kind, target, period_s }) => ({
      customer_id: customerId,
      kind,
      period_s: period_s?.toString(),
      ...targetQuery(target),
    }))
  const previews = usePresetPreviews(queries)
  if (queries.length === 0) return null
  const warnings = previews?.[preset].flatMap((preview) => preview.warnings) ?? []
  return (
    <div class="stack" role="status">
      <PresetChoice value={preset} onChange={onPreset} figures={previews?.figures} />
      <SettingWarnings
        warnings={[...new Map(warnings.map((one) => [one.text, one])).values()]}
        onInterval={onInterval}
      />
    </div>
  )
}
