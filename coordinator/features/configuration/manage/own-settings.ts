import type { MonitorSettings } from '../../../contract/monitors/monitor-settings.ts'
import { completeTiming } from '../../../contract/monitors/monitor-timing.ts'
import { showTarget } from '../../../manage/monitors/login.ts'
import type { ServiceLevel } from '../../../store/access/service-levels.ts'
import type { Fields } from '../core/entries.ts'

/**
 * A monitor's non-default settings. Defaults depend on other settings, so they are added one by one
 * until the rest match their defaults.
 */
export function ownSettings(
  { name, kind, target, ...settings }: MonitorSettings,
  level: ServiceLevel,
): Fields {
  // The budget comes first, so that the timing that follows from it is left out.
  const own: Fields = settings.daily_budget ? { daily_budget: settings.daily_budget } : {}
  for (;;) {
    const completed: Fields = completeTiming({ kind, ...own }, level)
    const differing = Object.entries(settings).find(
      ([setting, value]) => !(setting in own) && completed[setting] !== value,
    )
    if (differing === undefined) return { name, kind, target: showTarget(target), ...own }
    own[differing[0]] = differing[1]
  }
}
