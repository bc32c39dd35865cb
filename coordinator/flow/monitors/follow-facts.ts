/** Keeps the settings of monitors right when their probes, service level or sending allowances change. */

import { overdueSMin } from '../../../common/follow-up.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { needsReassignment } from '../../contract/monitors/monitor-settings.ts'
import { reasonOf, timeChange } from '../../core/monitors/settings/changes.ts'
import { derivedNames } from '../../core/monitors/settings/wish.ts'
import { insertAudits } from '../../store/access/audit-log.ts'
import { announce, announceAll } from '../../store/db/announce.ts'
import {
  claimMonitorsToDerive,
  type DerivedRow,
  derivedAtOnce,
  type MonitorToDerive,
  monitorsToDerive,
  requestDerivations,
  saveDerived,
} from '../../store/monitors/derivation.ts'
import { requestEvaluations } from '../../store/monitors/monitor-changes.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import type { Transaction } from '../context.ts'
import type { Queue } from '../queues/queue.ts'
import { deriveAll } from './derive.ts'

/** Nothing changes during an outage, so the monitor is looked at again after this time. */
const inTroubleS = 120
/** The monitor that slowed this one may leave its account without a trace. */
const whileSlowedS = 3600

export const settingsQueue = (): Queue<MonitorToDerive> => ({
  rows: monitorsToDerive,
  title: 'Adjusting the settings',
  share: derivedAtOnce,
  claim: claimMonitorsToDerive,
  keyOf: ({ id }) => id,
  handle: async (tx, monitors) => void (await followFacts(tx, monitors)),
})

const followedNames = [...derivedNames, 'relayed'] as const

type Context = Pick<Transaction, 'sql' | 'settings' | 'runtime'>

/** The caller has locked the monitors. Returns how many got other settings. */
export async function followFacts(context: Context, monitors: readonly MonitorToDerive[]): Promise<number> {
  const { sql } = context
  if (monitors.length === 0) return 0
  const drafts = monitors.map((monitor) => ({ ...monitor, stored: monitor }))
  const { derived, outdated } = await deriveAll(context, drafts)
  const steps = monitors.map((before, index) => {
    const isHeld = before.is_troubled || before.is_deleted
    const after = { ...before, ...(!isHeld && derived[index]?.settings) }
    return { before, after, changed: followedNames.filter((name) => before[name] !== after[name]) }
  })
  await saveDerived(
    sql,
    steps.map(({ before, after }): DerivedRow => {
      const again_in_s = before.is_troubled
        ? inTroubleS
        : after.slowed_by && !before.is_idle
          ? whileSlowedS
          : null
      return { ...after, reassign: needsReassignment(before, after), again_in_s }
    }),
  )
  await requestDerivations(sql, outdated)
  const changes = steps.filter(({ changed }) => changed.length > 0)
  if (changes.length === 0) return 0
  await recordAdjustments(
    context,
    changes.map(({ before, after, changed }) => {
      const overdue_s = after.follow_up ? (before.overdue_s ?? overdueSMin) : null
      const time = timeChange(before, { ...after, overdue_s }, reasonOf(before, after))
      const valuesOf = (of: MonitorToDerive) => Object.fromEntries(changed.map((name) => [name, of[name]]))
      return { ...before, detail: { ...valuesOf(after), was: valuesOf(before), ...time } }
    }),
  )
  const keys = changes.map(({ before: { id, customer_id } }) => ({ id, customer_id }))
  await announceAll(
    sql,
    'live',
    keys.map((key) => ({ kind: 'monitor' as const, ...key })),
  )
  await announce(sql, 'assign')
  // Last, because results wait for these locks.
  await requestEvaluations(sql, keys)
  return changes.length
}

/** Writes to the audit log what Mailscout has changed by itself. */
export const recordAdjustments = (
  { sql, runtime }: Pick<Context, 'sql' | 'runtime'>,
  monitors: readonly (MonitorKey & { detail: Record<string, unknown> })[],
): Promise<void> =>
  insertAudits(
    sql,
    monitors.map(({ id, customer_id, detail }) => ({
      id: uuidv7(runtime),
      customer_id,
      actor: 'Mailscout',
      api_key_id: null,
      action: 'monitor.adjust',
      object: `monitor ${id}`,
      detail,
    })),
  )
