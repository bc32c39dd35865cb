/**
 * Creates and changes monitors in bulk. The plan has validated them, so this skips the per-monitor reads of
 * `createMonitor` and `changeMonitor`, and pipelines the statements.
 */

import { MailscoutError } from '../../../../common/errors.ts'
import { uuidv7 } from '../../../../common/runtime.ts'
import { type MonitorSettings, settingsOf } from '../../../contract/monitors/monitor-settings.ts'
import { identifiersOf } from '../../../core/access/identifiers.ts'
import { differences } from '../../../core/text/differences.ts'
import type { Actor, Tx } from '../../../manage/actor.ts'
import { showTarget, takeTarget } from '../../../manage/monitors/login.ts'
import type { NewMonitorRequest } from '../../../manage/monitors/monitors.ts'
import { isDifferentTarget } from '../../../manage/monitors/target-identity.ts'
import {
  type Attached,
  auditNew,
  inGroups,
  type Written,
  writeChange,
  writeNew,
} from '../../../manage/monitors/write.ts'
import { spreadAssignments } from '../../../store/monitors/monitor-changes.ts'
import { lockMonitorForChange } from '../../../store/monitors/monitors.ts'
import type { PlanStep } from './plan.ts'

type Given = Required<NewMonitorRequest & Attached>
type Stored = MonitorSettings & Required<Attached>

const perStatement = 500

/** Whether the monitor gets another target, which resets its state and closes its incident. */
export function isMoved({ fields, before }: PlanStep): boolean {
  const { kind, target } = fields as Given
  return (
    before !== undefined &&
    isDifferentTarget((before as Stored).target, takeTarget(kind, target, () => '').target)
  )
}

export async function writeNewMonitors(tx: Tx, actor: Actor, steps: readonly PlanStep[]): Promise<Written[]> {
  const written: Written[] = []
  for (let first = 0; first < steps.length; first += perStatement) {
    const added = steps.slice(first, first + perStatement).map((step) => {
      const given = step.fields as Given
      const { target, secret } = takeTarget(given.kind, given.target, () => uuidv7(tx.runtime))
      const key = { id: uuidv7(tx.runtime), customer_id: step.owner ?? '' }
      written.push(key)
      return { monitor: { ...columnsOf({ ...given, target }), ...key }, secret }
    })
    await writeNew(tx, added)
    await inGroups(added, ({ monitor }) => auditNew(tx, actor, monitor))
  }
  return written
}

/** For a monitor that keeps its target. */
export async function writeChangedMonitor(tx: Tx, actor: Actor, step: PlanStep): Promise<Written> {
  const given = step.fields as Given
  const planned = step.before as Stored
  const before = await lockMonitorForChange(tx.sql, step.owner ?? '', step.id)
  if (before === undefined || differences(columnsOf(before), columnsOf(planned)).length > 0)
    throw new MailscoutError('CONFLICT', `The monitor "${planned.name}" was changed meanwhile: try again`)
  const { target, secret } = takeTarget(given.kind, given.target, () => uuidv7(tx.runtime), before.target)
  const after = { ...before, ...columnsOf({ ...given, target }) }
  const was: Record<string, unknown> = { ...before, target: showTarget(before.target) }
  const changed = Object.entries({ ...after, target: showTarget(target) }).filter(
    ([name, value]) => differences(was[name], value).length > 0,
  )
  return await writeChange(tx, actor, { before, after, secret, logged: Object.fromEntries(changed) })
}

/**
 * Spreads the assignments over time, except for monitors with a new password. Probes need that at once,
 * because the old one is deleted.
 */
export const paceMonitors = ({ sql }: Tx, written: readonly Written[]): Promise<void> =>
  spreadAssignments(
    sql,
    written.filter(({ change }) => !change?.hasNewSecret),
  )

const columnsOf = (row: Stored): Stored => ({
  ...settingsOf(row),
  ...identifiersOf(row),
  team_policy_id: row.team_policy_id,
})
