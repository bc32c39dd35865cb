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
import {
  insertMonitors,
  type Paced,
  replaceMonitors,
  type StoredMonitor,
} from '../../store/monitors/monitors.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import { deleteNamedSecrets, insertSecrets } from '../../store/monitors/secrets.ts'
import { withinSystemLimit } from '../access/limits.ts'
import { type Actor, auditAll, type Tx } from '../actor.ts'
import { showTarget, type TakenTarget } from './login.ts'
import { isDifferentTarget } from './target-identity.ts'
import { needsDerivation } from './wishes.ts'

/** What a monitor has besides its settings. A new one gets the defaults for those that are left out. */
export type Attached = Partial<MonitorIdentifiers & { team_policy_id: string | null }>
type Monitor = StoredMonitor & Partial<Basis> & Attached
type Secret = TakenTarget['secret']

/** `change` is missing for a new monitor. */
export type Written = MonitorKey & {
  change?: { reassign: boolean; alertsOthers: boolean }
}

export async function writeNew(tx: Tx, added: readonly (Paced & { monitor: Monitor; secret: Secret })[]) {
  const monitors = added.map(({ monitor }) => monitor)
  await storeSecrets(tx, added)
  await insertMonitors(tx.sql, added)
  await suspendNewMonitors(tx, monitors)
}

export function auditNew(tx: Tx, actor: Actor, monitors: readonly Monitor[]): Promise<void> {
  const entries = monitors.map(({ id, customer_id, team_policy_id, wish, ...settings }) => {
    const detail = {
      ...Object.fromEntries(
        Object.entries(settings).filter(([name]) => !basisNames.some((one) => one === name)),
      ),
      ...(wish.preset && { preset: wish.preset }),
      ...(team_policy_id && { team_policy_id }),
      target: showTarget(settings.target),
    }
    return { subject: { id, customer_id }, detail }
  })
  return auditAll(tx, actor, 'monitor.create', entries)
}

/** `logged`: the fields for the audit log, whose target loses its secret. */
type Change = Paced & {
  before: Monitor & { overdue_s: number }
  after: Monitor
  secret?: Secret
  logged: object
}

/** The caller has locked each `before`. */
export async function writeChanges(tx: Tx, actor: Actor, changes: readonly Change[]): Promise<Written[]> {
  const edits = changes.map(editOf)
  await storeSecrets(tx, edits)
  for (const { monitor } of edits.filter(({ moved }) => moved))
    await moveTarget(tx, { customer_id: monitor.customer_id, monitor_id: monitor.id })
  // A mail system belongs to one customer.
  for (const [system, group] of Map.groupBy(edits, ({ joined }) => joined))
    await withinSystemLimit(tx, group[0]?.monitor.customer_id ?? '', system, () =>
      replaceMonitors(tx.sql, group),
    )
  const unused = edits.flatMap(({ subject: { customer_id }, unused }) =>
    unused.map((id) => ({ customer_id, id })),
  )
  await deleteNamedSecrets(tx.sql, unused)
  await auditAll(tx, actor, 'monitor.change', edits)
  return edits.map(({ subject, reassign, alertsOthers }) => ({
    ...subject,
    change: { reassign, alertsOthers },
  }))
}

const timed = (monitor: Monitor, overdue_s: number) => ({
  ...monitor,
  overdue_s: monitor.follow_up ? overdue_s : null,
})

function editOf({ before, after, secret, logged, delay_s = 0 }: Change) {
  const { id, customer_id, overdue_s } = before
  const differs = (name: keyof Monitor) => before[name] !== after[name]
  const moved = isDifferentTarget(before.target, after.target)
  return {
    monitor: after,
    secret,
    delay_s,
    moved,
    reassign: needsReassignment(before, after),
    edited: differences(before.target, after.target).length > 0,
    review: needsDerivation(before, after),
    joined: differs('mail_system_id') ? after.mail_system_id : null,
    unused: secretsOf(before).filter((held) => !secretsOf(after).includes(held)),
    alertsOthers: differs('escalation_policy_id') || differs('team_policy_id') || differs('mail_system_id'),
    subject: { id, customer_id },
    detail: {
      ...logged,
      ...('target' in logged && { target: showTarget(after.target) }),
      ...(secret && { password_changed: true }),
      ...timeChange(timed(before, overdue_s), timed(after, moved ? overdueSMin : overdue_s), 'edit'),
    },
  }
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
  for (const id of new Set(reviewed)) await reviewAfterEdit(sql, id)
}

async function storeSecrets(
  { sql, secretKeys }: Tx,
  all: readonly { monitor: MonitorKey; secret: Secret }[],
) {
  const given = all.flatMap(({ monitor, secret }) =>
    secret ? { ...secret, owner: monitor.customer_id } : [],
  )
  if (given.length === 0) return
  // Once, because it reads files and derives the keys.
  const keys = secretKeys()
  const boxes = given.map(({ owner, id, text, is_oauth }) => ({
    ...keys.encrypt({ customer_id: owner, id }, text),
    is_oauth,
  }))
  await insertSecrets(sql, boxes)
}
