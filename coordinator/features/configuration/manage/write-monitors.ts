/**
 * Creates and changes monitors in bulk. The plan has validated them, so this skips the per-monitor reads of
 * `createMonitor` and `changeMonitor`, and writes many in one statement.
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
  type Written,
  writeChanges,
  writeNew,
} from '../../../manage/monitors/write.ts'
import { readLevelsOf } from '../../../store/monitors/derivation.ts'
import { type IdentifiedMonitor, lockMonitorsForChange } from '../../../store/monitors/monitors.ts'
import type { SavedMonitor } from './compare.ts'
import type { PlanStep } from './plan.ts'

type Given = Omit<Described, 'target'> & Required<Attached> & Pick<NewMonitorRequest, 'target'>
type Stored = SavedMonitor & Required<Attached>

const perStatement = 500
const assignedAtOnce = 50
const assignEveryS = 2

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
  const take = (step: PlanStep, before?: IdentifiedMonitor) => {
    const given = step.fields as Given
    const { target, secret } = takeTarget(given.kind, given.target, () => uuidv7(tx.runtime), before?.target)
    const key = { id: before?.id ?? uuidv7(tx.runtime), customer_id: step.owner ?? '' }
    const monitor = { ...columnsOf({ ...given, target }), ...key }
    return { monitor, secret, level: levelOf(key.customer_id), ...(before && { before }) }
  }
  const wanted = []
  for (const steps of batchesOf(changed)) {
    const locked = await lockPlanned(tx, steps)
    wanted.push(...steps.map((step, index) => take(step, locked[index])))
  }
  for (const step of created) wanted.push(take(step))
  const settled = await settle(tx, wanted)
  // Probes need a changed password at once, because the old one is deleted.
  const edits = wanted.filter(({ before, secret }) => before && !secret)
  // An edit may repair a monitor that alerts, so it does not wait for the new monitors.
  const delays = spread([...wanted.filter(({ before }) => !before), ...edits])
  const writes = wanted.map((one, index) => {
    const { monitor } = found(settled[index], 'monitor')
    return { before: one.before, secret: one.secret, monitor, delay_s: delays.get(one) ?? 0 }
  })
  const written: Written[] = []
  for (const batch of batchesOf(writes.slice(0, changed.length))) {
    const changes = batch.map(({ before, monitor: after, secret, delay_s }) => {
      const was = found(before, 'monitor')
      return { before: was, after, secret, delay_s, logged: changedFields(was, after) }
    })
    written.push(...(await writeChanges(tx, actor, changes)))
  }
  for (const added of batchesOf(writes.slice(changed.length))) {
    const monitors = added.map(({ monitor }) => monitor)
    await writeNew(tx, added)
    await auditNew(tx, actor, monitors)
    for (const { id, customer_id } of monitors) written.push({ id, customer_id })
  }
  return written
}

/**
 * The seconds until each is assigned. A probe tests each new monitor immediately, and thousands of such tests
 * would saturate its link and delay the results of other monitors. The last come first, because a delay
 * counts from the write, and would otherwise be over by the commit.
 */
const spread = <T>(monitors: readonly T[]): Map<T, number> =>
  new Map(monitors.toReversed().map((one, index) => [one, Math.floor(index / assignedAtOnce) * assignEveryS]))

function* batchesOf<T>(items: readonly T[]): Generator<T[]> {
  for (let first = 0; first < items.length; first += perStatement)
    yield items.slice(first, first + perStatement)
}

/** By id. One that was deleted meanwhile is missing. */
export async function lockMonitorsOf({ sql }: Tx, steps: readonly PlanStep[]) {
  const keys = steps.map(({ id, owner }) => ({ id, customer_id: owner ?? '' }))
  const locked = keys.length === 0 ? [] : await lockMonitorsForChange(sql, keys)
  return new Map(locked.map((one) => [one.id, one]))
}

/** In the order of the steps. */
async function lockPlanned(tx: Tx, steps: readonly PlanStep[]): Promise<IdentifiedMonitor[]> {
  const locked = await lockMonitorsOf(tx, steps)
  return steps.map((step) => {
    const planned = step.before as Stored
    const before = locked.get(step.id)
    if (before === undefined || differences(columnsOf(before), columnsOf(planned)).length > 0)
      throw new MailscoutError('CONFLICT', `The monitor "${planned.name}" was changed meanwhile: try again`)
    return before
  })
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
