/** The Quick or Classic choice for the selected monitors, with warnings about sending limits. */
import { useEffect, useRef } from 'preact/hooks'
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
  preset: Preset | undefined
  onPreset: (preset: Preset | undefined) => void
}

export function Volumes({ customerId, monitors, isFolded, preset, onPreset }: Props) {
  const queries = monitors
    .filter(({ kind }) => !isService(kind))
    .map(({ kind, target }) => ({
      customer_id: customerId,
      kind,
      ...targetQuery(target),
    }))
  const previews = usePresetPreviews(queries)
  const ofLevel = previews?.quick[0]?.level_preset
  const isPicked = useRef(preset !== 'quick')
  // Quick is only proposed, so the speed of the service level replaces it.
  useEffect(() => {
    if (ofLevel && !isPicked.current) onPreset(undefined)
  }, [ofLevel])
  const pick = (picked: Preset) => {
    isPicked.current = true
    onPreset(picked)
  }
  if (queries.length === 0) return null
  const shown = preset ?? ofLevel ?? 'quick'
  const warnings = previews?.[shown].flatMap((preview) => preview.warnings) ?? []
  const choice = <PresetChoice value={shown} onChange={pick} figures={previews?.figures} />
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
      <SettingWarnings warnings={[...new Map(warnings.map((one) => [one.text, one])).values()]} />
    </div>
  )
}
