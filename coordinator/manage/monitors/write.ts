/**
 * Writes validated monitors, for single requests and in bulk. Writing takes no lock that results or alerts
 * wait for, unless a target changes. `finishWrites` does, so call it shortly before the commit.
 */

import { overdueSMin } from '../../../common/follow-up.ts'
import { secretsOf } from '../../../common/wire/assignment.ts'
import { needsReassignment } from '../../contract/monitors/monitor-settings.ts'
import type { MonitorIdentifiers } from '../../core/access/identifiers.ts'
import { timeChange } from '../../core/monitors/settings/changes.ts'
import { differences } from '../../core/text/differences.ts'
import { suspendNewMonitors } from '../../flow/monitors/pause.ts'
import { moveTarget } from '../../flow/monitors/target.ts'
import { reviewAfterEdit } from '../../store/alerting/reviews.ts'
import { announce, announceAll } from '../../store/db/announce.ts'
import { type Basis, basisNames } from '../../store/monitors/derivation.ts'
import { requestEvaluations } from '../../store/monitors/monitor-changes.ts'
import { insertMonitors, replaceMonitor, type StoredMonitor } from '../../store/monitors/monitors.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import { deleteSecrets, insertSecret } from '../../store/monitors/secrets.ts'
import { withinSystemLimit } from '../access/limits.ts'
import { type Actor, audit, type Tx } from '../actor.ts'
import { showTarget, type TakenTarget } from './login.ts'
import { isDifferentTarget } from './target-identity.ts'
import { needsDerivation } from './wishes.ts'

/** What a monitor has besides its settings. A new one gets the defaults for those that are left out. */
export type Attached = Partial<MonitorIdentifiers & { team_policy_id: string | null }>
type Monitor = StoredMonitor & Partial<Basis> & Attached
type Secret = TakenTarget['secret']

/** `change` is missing for a new monitor. */
export type Written = MonitorKey & {
  change?: { reassign: boolean; alertsOthers: boolean; hasNewSecret: boolean }
}

/** Enough to keep the database busy, and few enough to let other work of this process run in between. */
const atOnce = 50

/** Waits for the whole group even after a failure: a statement sent after the rollback would be committed. */
export async function inGroups<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = []
  for (let first = 0; first < items.length; first += atOnce)
    for (const outcome of await Promise.allSettled(items.slice(first, first + atOnce).map(work))) {
      if (outcome.status === 'rejected') throw outcome.reason
      results.push(outcome.value)
    }
  return results
}

export async function writeNew(tx: Tx, added: readonly { monitor: Monitor; secret: Secret }[]) {
  const monitors = added.map(({ monitor }) => monitor)
  await inGroups(added, ({ monitor, secret }) => storeSecret(tx, monitor.customer_id, secret))
  await insertMonitors(tx.sql, monitors)
  await suspendNewMonitors(tx, monitors)
}

export const auditNew = (
  tx: Tx,
  actor: Actor,
  { id, customer_id, team_policy_id, wish, ...settings }: Monitor,
) => {
  const detail = {
    ...Object.fromEntries(
      Object.entries(settings).filter(([name]) => !basisNames.some((one) => one === name)),
    ),
    ...(wish.preset && { preset: wish.preset }),
    ...(team_policy_id && { team_policy_id }),
    target: showTarget(settings.target),
  }
  return audit(tx, actor, 'monitor.create', { id, customer_id }, detail)
}

type Change = { before: Monitor & { overdue_s: number }; after: Monitor; secret?: Secret; logged: object }

const timed = (monitor: Monitor, overdue_s: number) => ({
  ...monitor,
  overdue_s: monitor.follow_up ? overdue_s : null,
})

/** The caller has locked `before`. `logged`: the fields for the audit log, whose target loses its secret. */
export async function writeChange(
  tx: Tx,
  actor: Actor,
  { before, after, secret, logged }: Change,
): Promise<Written> {
  const { id, customer_id, overdue_s } = before
  const differs = (name: keyof Monitor) => before[name] !== after[name]
  const reassign = needsReassignment(before, after)
  const moved = isDifferentTarget(before.target, after.target)
  const edited = differences(before.target, after.target).length > 0
  await storeSecret(tx, customer_id, secret)
  if (moved) await moveTarget(tx, { customer_id, monitor_id: id })
  const joined = differs('mail_system_id') ? after.mail_system_id : null
  await withinSystemLimit(tx, customer_id, joined, () =>
    replaceMonitor(tx.sql, after, { reassign, moved, edited, review: needsDerivation(before, after) }),
  )
  const unused = secretsOf(before).filter((held) => !secretsOf(after).includes(held))
  await deleteSecrets(tx.sql, customer_id, unused)
  await audit(tx, actor, 'monitor.change', before, {
    ...logged,
    ...('target' in logged && { target: showTarget(after.target) }),
    ...(secret && { password_changed: true }),
    ...timeChange(timed(before, overdue_s), timed(after, moved ? overdueSMin : overdue_s), 'edit'),
  })
  const alertsOthers =
    differs('escalation_policy_id') || differs('team_policy_id') || differs('mail_system_id')
  return { id, customer_id, change: { reassign, alertsOthers, hasNewSecret: secret !== undefined } }
}

export async function finishWrites({ sql }: Tx, written: readonly Written[]): Promise<void> {
  const live = written.map(({ id, customer_id }) => ({ kind: 'monitor' as const, customer_id, id }))
  await announceAll(sql, 'live', live)
  if (written.some(({ change }) => change === undefined || change.reassign)) await announce(sql, 'assign')
  const changed = written.filter(({ change }) => change !== undefined)
  if (changed.length === 0) return
  // The existing votes may lead to a different status under the new settings.
  await requestEvaluations(sql, changed)
  await announce(sql, 'judge')
  const reviewed = changed.filter(({ change }) => change?.alertsOthers).map(({ customer_id }) => customer_id)
  await inGroups([...new Set(reviewed)], (id) => reviewAfterEdit(sql, id))
}

async function storeSecret({ sql, secretKeys }: Tx, customer_id: string, secret: Secret): Promise<void> {
  if (secret === undefined) return
  const { id, text, is_oauth } = secret
  await insertSecret(sql, { ...secretKeys().encrypt({ customer_id, id }, text), is_oauth })
}
