import { MailscoutError } from '../../../common/errors.ts'
import { teamId } from '../../core/access/team.ts'
import { lockMonitorForChange } from '../../store/monitors/monitors.ts'
import { lockReporter, scheduleReporterReview } from '../../store/reporters/reviews.ts'
import { cancelNotifications } from '../../store/warnings/notifications.ts'
import { requestReview } from '../../store/warnings/reviews.ts'
import {
  type AnyWarningRow,
  acknowledgeWarnings,
  announceWarnings,
  findWarning,
  saveWarning,
} from '../../store/warnings/warnings.ts'
import { type Actor, audit, type ById, readLocked, type Tx } from '../actor.ts'
import { found } from '../errors.ts'

const lockedWarning = ({ sql }: Tx, actor: Actor, id: string): Promise<AnyWarningRow> =>
  readLocked(
    async () => found(await findWarning(sql, actor.customer_id, id), 'warning'),
    (row) =>
      row.monitor_id === null
        ? lockReporter(sql, row.reporter_id)
        : lockMonitorForChange(sql, row.customer_id, row.monitor_id),
  )

function auditWarning(tx: Tx, actor: Actor, verb: string, warning: AnyWarningRow): Promise<void> {
  const { id, customer_id, kind } = warning
  const subject =
    warning.monitor_id === null
      ? { name: warning.reporter_name, reporter_id: warning.reporter_id }
      : { name: warning.monitor_name, monitor_id: warning.monitor_id }
  const owned = { id, customer_id: customer_id === teamId ? null : customer_id }
  return audit(tx, actor, `finding.${verb}`, owned, { ...subject, kind })
}

/** Idempotent. */
export async function acknowledgeWarning(tx: Tx, actor: Actor, { id }: ById): Promise<AnyWarningRow> {
  const warning = await lockedWarning(tx, actor, id)
  if (warning.acknowledged_ms !== null) return warning
  if (warning.closed_ms !== null)
    throw new MailscoutError('CONFLICT', 'This warning is closed: only an open one can be acknowledged')
  if (warning.monitor_id === null)
    throw new MailscoutError('CONFLICT', "A reporter's warning does not escalate: mute it instead")
  await acknowledgeWarnings(tx.sql, warning, actor.name)
  await auditWarning(tx, actor, 'acknowledge', warning)
  return found(await findWarning(tx.sql, actor.customer_id, id), 'warning')
}

/** Idempotent. */
export async function muteOrUnmuteWarning(
  tx: Tx,
  actor: Actor,
  { id, verb }: ById & { verb: 'mute' | 'unmute' },
): Promise<AnyWarningRow> {
  const { sql } = tx
  const before = await lockedWarning(tx, actor, id)
  const mutes = verb === 'mute'
  if (mutes === (before.muted_ms !== null)) return before
  // A flapping warning may be closed at this moment and open again with the next test.
  if (before.closed_ms !== null && !before.flapping)
    throw new MailscoutError('CONFLICT', `This warning is closed: only an open one can be ${verb}d`)
  const after = mutes
    ? {
        ...before,
        muted_ms: before.now_ms,
        muted_by: actor.name,
        notified: (await cancelNotifications(sql, before)) && before.notified,
      }
    : { ...before, muted_ms: null, muted_by: null }
  await saveWarning(sql, after)
  if (!mutes)
    await (after.monitor_id === null
      ? scheduleReporterReview(sql, after.reporter_id, 0)
      : requestReview(sql, after))
  await announceWarnings(sql, [after])
  await auditWarning(tx, actor, verb, after)
  return after
}
