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
  /** Whether other fields need the room. */
  isFolded: boolean
  preset: Preset
  onPreset: (preset: Preset) => void
  onInterval: (periodS: number) => void
}

export function Volumes({ customerId, monitors, isFolded, preset, onPreset, onInterval }: Props) {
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
  const choice = <PresetChoice value={preset} onChange={onPreset} figures={previews?.figures} />
  return (
    <div class="stack" role="status">
      {isFolded ? (
        <details class="disclose">
          <summary>Interval and time to alert</summary>
          {choice}
        </details>
      ) : (
        choice
      )}
      <SettingWarnings
        warnings={[...new Map(warnings.map((one) => [one.text, one])).values()]}
        onInterval={onInterval}
      />
    </div>
  )
}
