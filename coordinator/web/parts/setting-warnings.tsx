/** Warnings about a monitor's settings, with a button that applies the suggested interval. */
import type { SettingWarning } from '../../core/monitors/setting-warnings.ts'
import { seconds } from '../text/time.ts'
import { StateShape } from './mark.tsx'

type Props = { warnings: readonly SettingWarning[]; onInterval?: (periodS: number) => void }

export function SettingWarnings({ warnings, onInterval }: Props) {
  const fittingS = Math.max(0, ...warnings.map(({ period_s }) => period_s ?? 0))
  if (warnings.length === 0) return null
  return (
    <div class="setting-warnings">
      {warnings.map(({ text }) => (
        <p key={text} class="notice tone-warn" role="note">
          <StateShape shape="alert" />
          {text}
        </p>
      ))}
      {onInterval && fittingS > 0 && (
        <button type="button" class="button" onClick={() => onInterval(fittingS)}>
          Use an interval of {seconds(fittingS)}
        </button>
      )}
    </div>
  )
}
