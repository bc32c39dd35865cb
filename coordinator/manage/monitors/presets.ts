/** The presets Quick and Classic. A preset fills in ordinary settings, and is not stored itself. */

import { followUpTimes, overdueSMin } from '../../../common/follow-up.ts'
import { monitorTypes, sendsMail } from '../../../common/monitor-types/kinds.ts'
import { isRelayable } from '../../../common/wire/abilities.ts'
import type { MonitorSettings, Preset } from '../../contract/monitors/monitor-settings.ts'
import { completeTiming } from '../../contract/monitors/monitor-timing.ts'
import type { Test } from '../../core/fleet/can-run.ts'
import { countAble } from '../../core/fleet/succession.ts'
import { mailboxUseOf, type TargetNames } from '../../core/monitors/quotas/monitor-quota.ts'
import { accountKey } from '../../core/monitors/quotas/providers.ts'
import {
  type Candidate,
  type ExistingLoad,
  quickPeriodS,
  quickPeriodsS,
} from '../../core/monitors/quotas/quick-interval.ts'
import { dayS } from '../../core/monitors/quotas/volume.ts'
import { detectionBoundS } from '../../core/monitors/time-to-alert/detection-bound.ts'
import { withRoutes } from '../../flow/monitors/preview-warnings.ts'
import type { ServiceLevel } from '../../store/access/service-levels.ts'
import { readCandidates } from '../../store/fleet/assignments.ts'
import { listLoadedProbes } from '../../store/fleet/probes.ts'
import { listRelayLoads } from '../../store/fleet/relay-caps.ts'
import { readForwardLoad } from '../../store/monitors/forwards.ts'
import { listAccountUses } from '../../store/monitors/volumes.ts'
import type { Tx } from '../actor.ts'

/** A monitor's settings so far. `id`: null for a new one. */
export type Draft = {
  id: string | null
  customer_id: string
  level: ServiceLevel
  settings: Partial<Omit<MonitorSettings, 'target'>> &
    Pick<MonitorSettings, 'kind'> & { target: TargetNames & { port?: number } }
}

type Filled = Partial<
  Pick<MonitorSettings, 'follow_up' | 'period_s' | 'open_period_s' | 'timeout_s' | 'slow_s'>
>

/** Settings in the order of the drafts, which share their sending limits evenly. Service checks get none. */
export async function presetSettings(
  tx: Tx,
  preset: Preset,
  drafts: readonly Draft[],
  later: ExistingLoad['later'] = { all: 0, of_customer: 0 },
): Promise<Filled[]> {
  const mail = drafts.filter(({ settings }) => sendsMail(settings.kind))
  const follow_up = preset === 'quick'
  const periodsS = follow_up && mail.length > 0 ? await fittingPeriodsS(tx, mail, later) : []
  return drafts.map((draft): Filled => {
    const { id, level, settings } = draft
    // A budget sets the pace itself.
    if (!sendsMail(settings.kind) || settings.daily_budget) return {}
    const period_s = Math.max(periodsS[mail.indexOf(draft)] ?? usualPeriodS(draft), level.period_min_s)
    // A new monitor gets the defaults for its other timings. An existing one keeps its own, as far as they
    // fit.
    if (id === null) return { follow_up, period_s }
    const now = completeTiming(settings, level)
    const { timeout_s, slow_s } = monitorTypes[settings.kind].defaults
    const hasRoom = !follow_up || followUpTimes({ ...now, overdue_s: overdueSMin }) !== null
    return {
      follow_up,
      period_s,
      open_period_s: Math.min(now.open_period_s, period_s),
      ...(!hasRoom && { timeout_s, slow_s }),
    }
  })
}

/** Like `presetSettings`, from the defaults of all timings instead of each monitor's own. */
export async function presetWithDefaults(
  tx: Tx,
  preset: Preset,
  drafts: readonly Draft[],
  later?: ExistingLoad['later'],
): Promise<(Filled & Partial<Pick<MonitorSettings, 'retest_wait_s' | 'hard_confirm_s' | 'mode'>>)[]> {
  const defaults = drafts.map(({ settings: { kind, vantages, daily_budget }, level }) => {
    if (!sendsMail(kind) || daily_budget) return {}
    const { timeout_s, slow_s, open_period_s, retest_wait_s, hard_confirm_s, mode } = completeTiming(
      { kind, ...(vantages && { vantages }) },
      level,
    )
    return { timeout_s, slow_s, open_period_s, retest_wait_s, hard_confirm_s, mode }
  })
  const reset = drafts.map((draft, index) => ({
    ...draft,
    settings: { ...draft.settings, ...defaults[index] },
  }))
  return (await presetSettings(tx, preset, reset, later)).map((filled, index) => ({
    ...defaults[index],
    ...filled,
  }))
}

/** A change with the settings that its preset has `filled` in, if it has one. What was asked for wins. */
export function withPreset<Asked extends Filled>(
  before: Pick<MonitorSettings, 'open_period_s'>,
  filled: Filled | undefined,
  asked: Asked,
): Filled & Asked {
  const change = { ...filled, ...asked }
  if (filled === undefined || !asked.period_s || asked.open_period_s) return change
  return { ...change, open_period_s: Math.min(before.open_period_s, asked.period_s) }
}

/** The figures for a new round trip at a service level, before its target and sending limits are known. */
export function presetFigures(level: ServiceLevel, preset: Preset) {
  const usual = completeTiming({ kind: 'roundtrip' }, level)
  const wantedS = preset === 'quick' ? quickPeriodS(usual, usual.vantages) : usual.period_s
  const period_s = Math.max(wantedS, level.period_min_s)
  const overdue_s = preset === 'quick' ? overdueSMin : null
  return {
    period_s,
    detection_bound_s: detectionBoundS({ ...usual, period_s, overdue_s }),
    messages_per_day: Math.ceil((dayS * usual.vantages) / period_s),
  }
}

const usualPeriodS = ({ settings: { kind }, level }: Draft): number =>
  completeTiming({ kind }, level).period_s

async function fittingPeriodsS(
  tx: Tx,
  drafts: readonly Draft[],
  later: ExistingLoad['later'],
): Promise<number[]> {
  const ids = drafts.flatMap(({ id }) => id ?? [])
  const bare = drafts.map((draft) => {
    const monitor = {
      ...completeTiming(draft.settings, draft.level),
      period_s: usualPeriodS(draft),
      target: draft.settings.target,
    }
    return { ...draft, monitor, use: mailboxUseOf(monitor, { mx: [], routes: 0 }) }
  })
  const { probes } = await readCandidates(tx.sql)
  const accounts = new Map(
    bare.map(({ customer_id, use }) => [`${customer_id} ${accountKey(use.address)}`, { customer_id, use }]),
  )
  const stored = await Promise.all(
    [...accounts.values()].map(async ({ customer_id, use }) => {
      const uses = await listAccountUses(tx.sql, customer_id, accountKey(use.address))
      return uses.map((one) => ({ id: one.id, customer_id, use: one }))
    }),
  ).then((lists) => lists.flat())
  const candidates = await Promise.all(
    bare.map(async ({ id, customer_id, monitor, use }): Promise<Candidate> => {
      const known = stored.find((one) => one.id === id && one.use.address === use.address)?.use
      const { hosts, routes } = known ?? (await withRoutes(tx, monitor))
      const { host, port = 25 } = monitor.target
      return {
        customer_id,
        use: { ...use, hosts, routes },
        is_relayed: isRelayable({ port, ...(host && { host }) }),
        able: countAble(probes, monitor as Test),
      }
    }),
  )
  // A probe's accounts are shared with customers whose rows this transaction may not see.
  const ofAll = tx.seesAllCustomers ? tx.sql : tx.database.system
  return quickPeriodsS(candidates, {
    others: stored.filter(({ id }) => !ids.includes(id)),
    probes: await listLoadedProbes(ofAll, ids),
    forward_load: await readForwardLoad(ofAll, tx.settings.forwardMailbox, ids),
    relay_loads: await listRelayLoads(
      tx.sql,
      [...new Set(drafts.map(({ customer_id }) => customer_id))],
      ids,
    ),
    later,
  })
}
