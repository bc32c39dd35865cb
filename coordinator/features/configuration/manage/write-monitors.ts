/**
 * Creates and changes monitors in bulk. The plan has validated them, so this skips the per-monitor reads of
 * `createMonitor` and `changeMonitor`, and pipelines the statements.
 */

import { MailscoutError } from '../../../../common/errors.ts'
import { uuidv7 } from '../../../../common/runtime.ts'
import { secretsOf } from '../../../../common/wire/assignment.ts'
import { type MonitorSettings, settingsOf } from '../../../contract/monitors/monitor-settings.ts'
import { identifiersOf, type MonitorIdentifiers } from '../../../core/access/identifiers.ts'
import { differences } from '../../../core/text/differences.ts'
import { suspendNewMonitors } from '../../../flow/monitors/pause.ts'
import { type Actor, audit, type Tx } from '../../../manage/actor.ts'
import { showTarget, takeTarget } from '../../../manage/monitors/login.ts'
import { needsReassignment } from '../../../manage/monitors/monitor-rules.ts'
import { type NewMonitorRequest, storePassword } from '../../../manage/monitors/monitors.ts'
import { isDifferentTarget } from '../../../manage/monitors/target-identity.ts'
import { setTeamPolicy } from '../../../store/access/team.ts'
import { reviewAfterEdit } from '../../../store/alerting/reviews.ts'
import { announce, announceAll } from '../../../store/db/announce.ts'
import {
  requestEvaluations,
  spreadAssignments,
  writeSettings,
} from '../../../store/monitors/monitor-changes.ts'
import { insertMonitors, lockMonitorForChange } from '../../../store/monitors/monitors.ts'
import type { MonitorKey } from '../../../store/monitors/pauses.ts'
import { deleteSecrets } from '../../../store/monitors/secrets.ts'
import type { PlanStep } from './plan.ts'

type Attached = MonitorIdentifiers & { team_policy_id: string | null }
type Given = Required<NewMonitorRequest> & Attached
type Before = MonitorSettings & Attached

/** Enough to keep the database busy, and few enough to let other work of this process run in between. */
const atOnce = 50
const perStatement = 500

/** Waits for the whole group even after a failure: a statement sent after the rollback would be committed. */
export async function inGroups<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  for (let first = 0; first < items.length; first += atOnce)
    for (const outcome of await Promise.allSettled(items.slice(first, first + atOnce).map(work)))
      if (outcome.status === 'rejected') throw outcome.reason
}

/** Whether the monitor gets another target, which resets its state and closes its incident. */
export function isMoved({ fields, before }: PlanStep): boolean {
  const { kind, target } = fields as Given
  return (
    before !== undefined &&
    isDifferentTarget((before as Before).target, takeTarget(kind, target, () => '').target)
  )
}

export async function writeNewMonitors(
  tx: Tx,
  actor: Actor,
  steps: readonly PlanStep[],
): Promise<PlanStep[]> {
  const written: PlanStep[] = []
  for (let first = 0; first < steps.length; first += perStatement) {
    const rows = steps.slice(first, first + perStatement).map((step) => {
      const { team_policy_id, ...given } = step.fields as Given
      const taken = takeTarget(given.kind, given.target, () => uuidv7(tx.runtime))
      const key = { id: uuidv7(tx.runtime), customer_id: step.owner ?? '' }
      written.push({ ...step, id: key.id })
      return { key, taken, team_policy_id, monitor: columnsOf({ ...given, target: taken.target }) }
    })
    await inGroups(rows, ({ key, taken }) => storePassword(tx, key.customer_id, taken))
    await insertMonitors(
      tx.sql,
      rows.map(({ key, monitor }) => ({ ...monitor, ...key })),
    )
    await inGroups(rows, async ({ key, monitor, team_policy_id }) => {
      if (team_policy_id !== null) await setTeamPolicy(tx.sql, key.id, team_policy_id)
      const target = showTarget(monitor.target)
      await audit(tx, actor, 'monitor.create', key, {
        ...monitor,
        ...(team_policy_id && { team_policy_id }),
        target,
      })
    })
    await suspendNewMonitors(
      tx,
      rows.map(({ key }) => key),
    )
  }
  return written
}

/** For a monitor that keeps its target. Call `finishMonitors` afterwards. */
export async function writeChangedMonitor(tx: Tx, actor: Actor, step: PlanStep): Promise<void> {
  const given = step.fields as Given
  const before = step.before as Before
  const key = keyOf(step)
  const current = await lockMonitorForChange(tx.sql, key.customer_id, key.id)
  if (current === undefined || differences(columnsOf(current), columnsOf(before)).length > 0)
    throw new MailscoutError('CONFLICT', `The monitor "${before.name}" was changed meanwhile: try again`)
  const taken = takeTarget(given.kind, given.target, () => uuidv7(tx.runtime), before.target)
  const after = columnsOf({ ...given, target: taken.target })
  await storePassword(tx, key.customer_id, taken)
  await writeSettings(tx.sql, { ...after, ...key }, needsReassignment(before, after))
  const { team_policy_id } = given
  if (team_policy_id !== before.team_policy_id) await setTeamPolicy(tx.sql, key.id, team_policy_id)
  const unused = secretsOf(before).filter((secret) => !secretsOf(after).includes(secret))
  await deleteSecrets(tx.sql, key.customer_id, unused)
  const changed = Object.entries({ ...after, team_policy_id, target: showTarget(after.target) }).filter(
    ([name, value]) =>
      differences(name === 'target' ? showTarget(before.target) : step.before?.[name], value).length > 0,
  )
  await audit(tx, actor, 'monitor.change', key, {
    ...Object.fromEntries(changed),
    ...(taken.secret && { password_changed: true }),
  })
}

/**
 * Spreads the assignments over time, except for monitors with a new password. Probes need that at once,
 * because the old one is deleted.
 */
export const paceMonitors = ({ sql }: Tx, steps: readonly PlanStep[]): Promise<void> =>
  spreadAssignments(sql, steps.filter((step) => !hasNewSecret(step)).map(keyOf))

const hasNewSecret = ({ differences }: PlanStep): boolean =>
  differences.some(({ field }) => field.startsWith('target.') && field.endsWith('auth'))

/** Takes the locks that alerting waits for, so call it just before the commit. */
export async function finishMonitors({ sql }: Tx, steps: readonly PlanStep[]): Promise<void> {
  if (steps.length === 0) return
  const live = steps.map((step) => ({ kind: 'monitor' as const, ...keyOf(step) }))
  await announceAll(sql, 'live', live)
  await announce(sql, 'assign')
  await announce(sql, 'judge')
  const changed = steps.filter(({ action }) => action === 'change')
  await requestEvaluations(sql, changed.map(keyOf))
  const alertingOthers = changed.filter(({ fields, before }) =>
    ['escalation_policy_id', 'mail_system_id', 'team_policy_id'].some(
      (name) => fields[name] !== before?.[name],
    ),
  )
  await inGroups([...new Set(alertingOthers.map((step) => keyOf(step).customer_id))], (id) =>
    reviewAfterEdit(sql, id),
  )
}

const columnsOf = (row: MonitorSettings & MonitorIdentifiers) => ({
  ...settingsOf(row),
  ...identifiersOf(row),
})

const keyOf = ({ id, owner }: PlanStep): MonitorKey => ({ id, customer_id: owner ?? '' })
