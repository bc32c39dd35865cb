/** Keeps a probe with a limited mail account from joining more monitors than that account can carry. */
import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import type { MonitorToAssign } from '../../core/fleet/succession.ts'
import { claimsOf, roomIn } from '../../core/monitors/quotas/allowances.ts'
import { dayS } from '../../core/monitors/quotas/volume.ts'
import { deriveSettings, type Level } from '../../core/monitors/settings/derive.ts'
import type { Wish } from '../../core/monitors/settings/wish.ts'
import { readTrialLoads, senderOf } from '../../store/monitors/senders.ts'
import type { Transaction } from '../context.ts'
import { readAccounts, readAllowances } from '../monitors/derive.ts'

type Trying = MonitorToAssign & { wish: Wish; level: Level }

/** For the monitors that it may concern: `takeRoom` of core/fleet/trials.ts. */
export async function readTrialRoom<Monitor extends Trying>(
  tx: Transaction,
  monitors: readonly Monitor[],
): Promise<[Monitor, (probeId: string) => boolean][]> {
  const sending = monitors.filter(({ plan }) => sendsMail(plan.kind))
  const { probes } = sending.length === 0 ? { probes: [] } : await readAccounts(tx)
  if (probes.length === 0) return []
  const accounts = { probes, forward_quotas: [] }
  const probeIds = probes.map(({ id }) => id)
  // These stand for no monitor and send nothing. They only name the limits.
  const idle = sending.map((monitor) => ({
    ...asSender(monitor, probeIds),
    id: '',
    period_s: Number.POSITIVE_INFINITY,
  }))
  const allowances = (await readAllowances(tx.sql, idle, accounts)).filter(({ holder }) => holder.probe_id)
  const loads = await readTrialLoads(tx.sql, probeIds)
  const taken = new Map<string, number>()
  const takeRoom = (monitor: Monitor, probeId: string) => {
    const sender = asSender(monitor, [probeId])
    const keys = new Set(claimsOf(sender, accounts).map(({ key }) => key))
    const used = allowances.filter(({ key }) => keys.has(key))
    const { running = 0, asked = 0 } = loads.find(({ probe_id }) => probe_id === probeId) ?? {}
    const perDay = dayS / sender.period_s
    const others = running - Number(monitor.trials[probeId] === 'running')
    // A trial that is running will need as much. One that fails again and again has used its messages.
    const fits = used.every((allowance) => {
      const promised = allowance.holder.kind === 'probe_account' ? Math.max(others * perDay, asked) : 0
      return roomIn(allowance) - promised - (taken.get(allowance.key) ?? 0) >= perDay
    })
    if (fits) for (const { key } of used) taken.set(key, (taken.get(key) ?? 0) + perDay)
    return fits
  }
  return sending.map((monitor) => [monitor, (probeId) => takeRoom(monitor, probeId)])
}

/** With the interval that it has with one more location. */
function asSender(monitor: Trying, probe_ids: string[]) {
  const { plan, wish, level, vantages, daily_budget = null } = monitor
  const grown = deriveSettings(wish, { kind: plan.kind, level, daily_budget, locations: vantages + 1 })
  const period_s = Math.max(plan.period_s, grown.period_s)
  return senderOf({
    ...monitor,
    ...plan,
    id: plan.monitor_id,
    period_s,
    probe_ids,
    wanted_period_s: null,
    slowed_by: null,
    mx: [],
  })
}
