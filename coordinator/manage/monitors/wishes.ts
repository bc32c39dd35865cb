/** Turns changes by users into wishes, and wishes into the settings that are saved. */
import { isDeepStrictEqual } from 'node:util'
import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import type { SettingWarning } from '../../core/monitors/setting-warnings.ts'
import { type Level, presetOf } from '../../core/monitors/settings/derive.ts'
import {
  changedWish,
  type Derived,
  derivedOf,
  type Wish,
  type WishChange,
} from '../../core/monitors/settings/wish.ts'
import { deriveAll } from '../../flow/monitors/derive.ts'
import type { Basis } from '../../store/monitors/derivation.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import type { Tx } from '../actor.ts'
import { found } from '../errors.ts'
import { type Described, forKind } from './monitor-rules.ts'

type Saved = MonitorSettings & { wish: Wish }

export function wishAfter(
  before: Saved,
  level: Level,
  change: WishChange & { daily_budget?: number | null },
): Wish {
  const { daily_budget = before.daily_budget } = change
  const shown = { ...derivedOf(before), preset: presetOf(before.kind, before.wish, level) }
  const wish = forKind(
    before.kind,
    changedWish(before.wish, shown, change, daily_budget !== before.daily_budget),
  )
  return isDeepStrictEqual(wish, before.wish) ? before.wish : wish
}

/** The wish of `POST /v1/monitors/preset`. */
export const wishWithPreset = (
  before: Saved,
  preset: NonNullable<Wish['preset']>,
  resetsTimings = false,
): Wish => {
  const { period_s: _, follow_up: __, ...kept } = before.wish
  const { vantages, quorum } = kept
  const wish = resetsTimings ? { ...(vantages && { vantages }), ...(quorum && { quorum }) } : kept
  return presetOf(before.kind, wish, {}) === null || before.daily_budget ? before.wish : { ...wish, preset }
}

/** `before` is missing for a new monitor. */
export type Wanted<Monitor> = { monitor: Monitor; level: Level; before?: Saved }
export type Settled<Monitor> = {
  monitor: Monitor & Derived & Partial<Basis>
  warnings: () => SettingWarning[]
}

const asksForOtherSettings = (before: Described, after: Described): boolean =>
  !isDeepStrictEqual([before.wish, before.daily_budget], [after.wish, after.daily_budget])

/** Whether the change touches anything that the settings are derived from. */
export const needsDerivation = (before: Described, after: Described): boolean =>
  asksForOtherSettings(before, after) || !isDeepStrictEqual(before.target, after.target)

/**
 * Derives the monitors together, so that they share their limits evenly. One with another name or policy
 * keeps its settings. During an incident, so does one with another target or password.
 */
export async function settle<Monitor extends Described & MonitorKey>(
  tx: Pick<Tx, 'sql' | 'settings'>,
  wanted: readonly Wanted<Monitor>[],
): Promise<Settled<Monitor>[]> {
  const due = wanted.filter(({ before, monitor }) => !before || needsDerivation(before, monitor))
  const drafts = due.map(({ monitor, level, before }) => ({
    ...monitor,
    level,
    ...(!before && { stored: 'none' as const }),
  }))
  const { derived } = drafts.length === 0 ? { derived: [] } : await deriveAll(tx, drafts)
  const byMonitor = new Map(due.map((one, index) => [one, derived[index]]))
  return wanted.map((one) => {
    const { before, monitor } = one
    const derivation = byMonitor.get(one)
    const isHeld = derivation?.is_troubled && before && !asksForOtherSettings(before, monitor)
    const { settings = derivedOf(found(before, 'monitor')), warnings = () => [] } =
      (!isHeld && derivation) || {}
    return { monitor: { ...monitor, ...settings }, warnings }
  })
}

export async function settleOne<Monitor extends Described & MonitorKey>(
  tx: Pick<Tx, 'sql' | 'settings'>,
  wanted: Wanted<Monitor>,
): Promise<Settled<Monitor>> {
  return found((await settle(tx, [wanted]))[0], 'monitor')
}
