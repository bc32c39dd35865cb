import { overdueSMin } from '../../../../common/follow-up.ts'
import { dayS } from '../quotas/volume.ts'
import { deriveSettings, type Level } from '../settings/derive.ts'
import type { Preset } from '../settings/wish.ts'
import { detectionBoundS } from './detection-bound.ts'

/** The figures for a new round trip at a service level, before its target and sending limits are known. */
export function presetFigures(level: Level, preset: Preset, locations: number, relayed = false) {
  const settings = deriveSettings({ preset }, { kind: 'roundtrip', daily_budget: null, level, locations })
  const { period_s, vantages, follow_up } = settings
  return {
    period_s,
    detection_bound_s: detectionBoundS({ ...settings, relayed, overdue_s: follow_up ? overdueSMin : null }),
    messages_per_day: Math.ceil((dayS * vantages) / period_s),
  }
}
