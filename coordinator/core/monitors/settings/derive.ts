/**
 * Derives a monitor's settings from its wish, its service level, its locations and its sending allowances.
 * Every way to create, change or preview a monitor ends here.
 */
import { isService, type Kind, monitorTypes, sendsMail } from '../../../../common/monitor-types/kinds.ts'
import type { ConfirmationMode } from '../../evaluation/evidence.ts'
import { affordableLocations, withinBudget } from '../quotas/budget.ts'
import type { Derived, Preset, Wish } from './wish.ts'

export type Level = Pick<Derived, 'vantages' | 'quorum' | 'mode'> & {
  period_min_s: number
  preset?: Preset | null
}

export type Facts = {
  kind: Kind
  daily_budget: number | null
  level: Level
  /** The independent locations that count for it (locations.ts). With 0, those of its level are assumed. */
  locations: number
  /** The shortest interval that its sending allowances leave (quotas/allowances.ts). */
  allowed_period_s?: number
}

const openPeriodDefaultS = 300
/** Quick starts a test from some location at least this often. */
const quickGapS = 300
/**
 * A service check's re-test comes after a restart of a minute, with time to spare for the start. A test
 * message is retried by the test itself.
 */
const retestWaitS = { service: 75, message: 30 }
const hardConfirmS = 180

/** From the lightest load on probes and mail systems to the heaviest. A level grants the lighter ones too. */
const modes: readonly ConfirmationMode[] = ['seed', 'fast', 'hedged']

export const modesGranted = (level: Pick<Level, 'mode'>): ConfirmationMode[] =>
  modes.slice(0, modes.indexOf(level.mode) + 1)

/**
 * The shortest interval during an incident: the service level's minimum, or the default if that is shorter.
 * More frequent tests would flood a mail system that is already in trouble.
 */
export const openPeriodMinS = (level: Pick<Level, 'period_min_s'>): number =>
  Math.min(level.period_min_s, openPeriodDefaultS)

/** Null for a service check, which has only one speed. */
export const presetOf = (kind: Kind, wish: Wish, level: Pick<Level, 'preset'>): Preset | null =>
  sendsMail(kind) ? (wish.preset ?? level.preset ?? 'classic') : null

/**
 * The wish as far as the level allows it. The stored wish stays, and applies again if the limit is lifted.
 */
export function withinLevel(wish: Wish, level: Level): Wish {
  const { period_s, open_period_s, vantages, quorum, mode } = wish
  return {
    ...wish,
    ...(period_s && { period_s: Math.max(period_s, level.period_min_s) }),
    ...(open_period_s && { open_period_s: Math.max(open_period_s, openPeriodMinS(level)) }),
    ...(vantages && { vantages: Math.min(vantages, level.vantages) }),
    ...(quorum && { quorum: Math.min(quorum, level.vantages) }),
    ...(mode && !modesGranted(level).includes(mode) && { mode: level.mode }),
  }
}

/** How many locations the monitor would have if there were enough. */
export function wantedLocations(wish: Wish, { level, daily_budget }: Pick<Facts, 'level' | 'daily_budget'>) {
  const { vantages, quorum = level.quorum } = withinLevel(wish, level)
  return vantages ?? (quorum === 1 ? 1 : affordableLocations(daily_budget, level.vantages))
}

export function deriveSettings(stored: Wish, facts: Facts): Derived {
  const { kind, level, daily_budget, locations, allowed_period_s = 0 } = facts
  const { preset: _, ...set } = withinLevel(stored, level)
  const usual = monitorTypes[kind].defaults
  const wanted = wantedLocations(stored, facts)
  const present = Math.min(wanted, locations || wanted)
  const vantages = set.vantages ?? Math.max(present, set.quorum ?? 1)
  const quorum = set.quorum ?? Math.min(Math.max(2, level.quorum), present)

  const isQuick = presetOf(kind, stored, level) === 'quick' && daily_budget === null
  // A location that no probe fills leaves a gap in the timetable.
  const quickS = Math.floor((quickGapS * vantages) / (vantages - present + 1))
  const wantedS = isQuick ? Math.min(quickS, usual.period_s) : usual.period_s
  const period_s = set.period_s ?? Math.max(wantedS, level.period_min_s, allowed_period_s)
  const timeout_s = set.timeout_s ?? usual.timeout_s

  const { daily_budget: __, ...settings } = withinBudget({
    slow_s: usual.slow_s < timeout_s ? usual.slow_s : Math.floor(timeout_s / 2),
    retest_wait_s: retestWaitS[isService(kind) ? 'service' : 'message'],
    hard_confirm_s: hardConfirmS,
    // Only Retry first waits for the re-test, which is what confirms at one location and outlasts a restart.
    mode: isService(kind) ? 'seed' : level.mode,
    follow_up: isQuick,
    ...set,
    ...(quorum === 1 && { mode: 'seed' as const }),
    open_period_s: Math.min(set.open_period_s ?? openPeriodDefaultS, period_s),
    period_s,
    timeout_s,
    vantages,
    quorum,
    daily_budget,
  })
  return settings
}

/** The interval that the monitor would have without sending limits. Null if they cannot change it. */
export const wantedPeriodS = (wish: Wish, facts: Facts): number | null =>
  sendsMail(facts.kind) && wish.period_s === undefined
    ? deriveSettings(wish, { ...facts, allowed_period_s: 0 }).period_s
    : null
