/**
 * Creates and changes monitors in bulk. The plan has validated them, so this skips the per-monitor reads of
 * `createMonitor` and `changeMonitor`, and pipelines the statements.
 */

import { MailscoutError } from '../../../../common/errors.ts'
import { uuidv7 } from '../../../../common/runtime.ts'
import { identifiersOf } from '../../../core/access/identifiers.ts'
import { setFields } from '../../../core/monitors/settings/wish.ts'
import { differences } from '../../../core/text/differences.ts'
import type { Actor, Tx } from '../../../manage/actor.ts'
import { found } from '../../../manage/errors.ts'
import { showTarget, takeTarget } from '../../../manage/monitors/login.ts'
import type { Described } from '../../../manage/monitors/monitor-rules.ts'
import { changeMonitor, type NewMonitorRequest } from '../../../manage/monitors/monitors.ts'
import { isDifferentTarget } from '../../../manage/monitors/target-identity.ts'
import { settle } from '../../../manage/monitors/wishes.ts'
import {
  type Attached,
  auditNew,
  inGroups,
  type Written,
  writeChange,
  writeNew,
} from '../../../manage/monitors/write.ts'
import { readLevelsOf } from '../../../store/monitors/derivation.ts'
import { spreadAssignments } from '../../../store/monitors/monitor-changes.ts'
import { lockMonitorForChange } from '../../../store/monitors/monitors.ts'
import type { SavedMonitor } from './compare.ts'
import type { PlanStep } from './plan.ts'

type Given = Omit<Described, 'target'> & Required<Attached> & Pick<NewMonitorRequest, 'target'>
type Stored = SavedMonitor & Required<Attached>

const perStatement = 500

/** Whether the monitor gets another target, which resets its state and closes its incident. */
export function isMoved({ fields, before }: PlanStep): boolean {
  const { kind, target } = fields as Given
  return (
    before !== undefined &&
    isDifferentTarget((before as Stored).target, takeTarget(kind, target, () => '').target)
  )
}

/** Returns the changed monitors, which keep their targets, and then the new ones. */
export async function writeMonitors(
  tx: Tx,
  actor: Actor,
  changed: readonly PlanStep[],
  created: readonly PlanStep[],
): Promise<Written[]> {
  const levelOf = await readLevelsOf(
    tx.sql,
    [...changed, ...created].map(({ owner }) => owner ?? ''),
  )
  const take = (step: PlanStep, before?: Locked) => {
    const given = step.fields as Given
    const { target, secret } = takeTarget(given.kind, given.target, () => uuidv7(tx.runtime), before?.target)
    const key = { id: before?.id ?? uuidv7(tx.runtime), customer_id: step.owner ?? '' }
    const monitor = { ...columnsOf({ ...given, target }), ...key }
    return { monitor, secret, level: levelOf(key.customer_id), ...(before && { before }) }
  }
  const wanted = [
    ...(await inGroups(changed, async (step) => take(step, await lockPlanned(tx, step)))),
    ...created.map((step) => take(step)),
  ]
  const settled = await settle(tx, wanted)
  const writes = wanted.map((one, index) => ({ ...one, monitor: found(settled[index], 'monitor').monitor }))
  const written = await inGroups(writes.slice(0, changed.length), ({ before, monitor: after, secret }) => {
    const was = found(before, 'monitor')
    return writeChange(tx, actor, { before: was, after, secret, logged: changedFields(was, after) })
  })
  for (let first = changed.length; first < writes.length; first += perStatement) {
    const added = writes.slice(first, first + perStatement)
    await writeNew(tx, added)
    await inGroups(added, ({ monitor }) => auditNew(tx, actor, monitor))
    for (const { monitor } of added) written.push({ id: monitor.id, customer_id: monitor.customer_id })
  }
  return written
}

type Locked = NonNullable<Awaited<ReturnType<typeof lockMonitorForChange>>>

async function lockPlanned(tx: Tx, step: PlanStep): Promise<Locked> {
  const planned = step.before as Stored
  const before = await lockMonitorForChange(tx.sql, step.owner ?? '', step.id)
  if (before === undefined || differences(columnsOf(before), columnsOf(planned)).length > 0)
    throw new MailscoutError('CONFLICT', `The monitor "${planned.name}" was changed meanwhile: try again`)
  return before
}

/** For the audit log. Null is a value that was released. */
function changedFields(before: Stored, after: Stored): object {
  const fieldsOf = (monitor: Stored): Record<string, unknown> => {
    const { wish, target, ...columns } = columnsOf(monitor)
    return { ...columns, ...wish, target: showTarget(target) }
  }
  const was = fieldsOf(before)
  const is = fieldsOf(after)
  const names = Object.keys({ ...was, ...is }).filter((name) => differences(was[name], is[name]).length > 0)
  return Object.fromEntries(names.map((name) => [name, is[name] ?? null]))
}

/** For a monitor that gets another target. */
export function writeMovedMonitor(tx: Tx, actor: Actor, { wish, ...fields }: Given & { id: string }) {
  return changeMonitor(tx, actor, { ...fields, ...wish, set_fields: setFields(wish) })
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

/** Without the derived settings, which may change at any time. */
function columnsOf(row: Described & Required<Attached>) {
  const { name, kind, target, daily_budget, accept_echo, escalation_policy_id, mail_system_id, wish } = row
  const settings = {
    name,
    kind,
    target,
    daily_budget,
    accept_echo,
    escalation_policy_id,
    mail_system_id,
    wish,
  }
  return { ...settings, ...identifiersOf(row), team_policy_id: row.team_policy_id }
}
