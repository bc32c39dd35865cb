/** Adjusts a customer's monitors to a service level. */

import { MailscoutError } from '../../../common/errors.ts'
import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import { completeTiming, timingAfterEdit } from '../../contract/monitors/monitor-timing.ts'
import { affordableLocations } from '../../core/monitors/quotas/budget.ts'
import type { CustomerRow } from '../../store/access/customers.ts'
import type { ServiceLevel } from '../../store/access/service-levels.ts'
import { lockMonitorsOfCustomer } from '../../store/monitors/monitors.ts'
import type { Actor, Tx } from '../actor.ts'
import { modesGranted, openPeriodMinS } from './monitor-rules.ts'
import { finishWrites, writeChange } from './write.ts'

/** Level and monitors change in one transaction, and results for those monitors wait until it commits. */
export const adjustableMonitorsMax = 500

type Move = { from: ServiceLevel; to: ServiceLevel }
type LevelSettings = Pick<MonitorSettings, 'vantages' | 'quorum' | 'mode' | 'period_s' | 'open_period_s'>

/** The caller holds the customer's lock. Returns how many monitors were changed. */
export async function adjustMonitors(
  tx: Tx,
  actor: Actor,
  customer: CustomerRow,
  move: Move,
): Promise<number> {
  if (customer.monitors > adjustableMonitorsMax)
    throw new MailscoutError(
      'CONFLICT',
      `The customer has ${customer.monitors} monitors, and at most ${adjustableMonitorsMax} can be ` +
        'adjusted in one step: edit them individually, and change the service level without adjusting them',
    )
  let adjusted = 0
  for (const before of await lockMonitorsOfCustomer(tx.sql, customer.id)) {
    const after = timingAfterEdit(before, { ...before, ...adjustedSettings(before, move) }, move.to)
    const changes = Object.entries(after).filter(
      ([name, value]) => before[name as keyof LevelSettings] !== value,
    )
    if (changes.length === 0) continue
    const logged = Object.fromEntries(changes)
    await finishWrites(tx, [await writeChange(tx, actor, { before, after, logged })])
    adjusted++
  }
  return adjusted
}

/**
 * A monitor does not record which settings the user chose. A setting that equals the old level's default
 * counts as inherited and gets the new default. Other settings change only as far as the new limits require.
 */
function adjustedSettings(monitor: MonitorSettings, { from, to }: Move): LevelSettings {
  const { kind } = monitor
  const follow = <K extends keyof LevelSettings>(name: K, old: LevelSettings, next: LevelSettings) =>
    monitor[name] === old[name] ? next[name] : monitor[name]

  const oldBase = completeTiming({ kind }, from)
  const nextBase = completeTiming({ kind }, to)
  const vantages = affordableLocations(
    monitor.daily_budget,
    Math.min(follow('vantages', oldBase, nextBase), to.vantages),
  )
  const period_s = Math.max(follow('period_s', oldBase, nextBase), to.period_min_s)

  // The defaults of the other three depend on the locations and the interval.
  const old = completeTiming({ kind, vantages: monitor.vantages, period_s: monitor.period_s }, from)
  const next = completeTiming({ kind, vantages, period_s }, to)
  const mode = follow('mode', old, next)
  return {
    vantages,
    quorum: Math.min(follow('quorum', old, next), vantages),
    mode: vantages > 1 && modesGranted(to).includes(mode) ? mode : next.mode,
    period_s,
    open_period_s: Math.min(Math.max(follow('open_period_s', old, next), openPeriodMinS(to)), period_s),
  }
}
