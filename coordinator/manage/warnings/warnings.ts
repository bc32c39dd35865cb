import { MailscoutError } from '../../../common/errors.ts'
import { lockMonitorForChange } from '../../store/monitors/monitors.ts'
import { cancelNotifications } from '../../store/warnings/notifications.ts'
import { requestReview } from '../../store/warnings/reviews.ts'
import {
  acknowledgeWarnings,
  announceWarnings,
  findWarning,
  saveWarning,
  type WarningRow,
} from '../../store/warnings/warnings.ts'
import { type Actor, audit, type ById, readLocked, type Tx } from '../actor.ts'
import { found } from '../errors.ts'

const lockedWarning = ({ sql }: Tx, actor: Actor, id: string): Promise<WarningRow> =>
  readLocked(
    async () => found(await findWarning(sql, actor.customer_id, id), 'warning'),
    ({ customer_id, monitor_id }) => lockMonitorForChange(sql, customer_id, monitor_id),
  )

const auditedAs = ({ monitor_name, monitor_id, kind }: WarningRow) => ({
  name: monitor_name,
  monitor_id,
  kind,
})

/** Idempotent. */
export async function acknowledgeWarning(tx: Tx, actor: Actor, { id }: ById): Promise<WarningRow> {
  const warning = await lockedWarning(tx, actor, id)
  if (warning.acknowledged_ms !== null) return warning
  if (warning.closed_ms !== null)
    throw new MailscoutError('CONFLICT', 'This warning is closed: only an open one can be acknowledged')
  await acknowledgeWarnings(tx.sql, warning, actor.name)
  await audit(tx, actor, 'finding.acknowledge', warning, auditedAs(warning))
  return found(await findWarning(tx.sql, actor.customer_id, id), 'warning')
}

/** Idempotent. */
export async function muteOrUnmuteWarning(
  tx: Tx,
  actor: Actor,
  { id, verb }: ById & { verb: 'mute' | 'unmute' },
): Promise<WarningRow> {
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
  if (!mutes) await requestReview(sql, after)
  await announceWarnings(sql, [after])
  await audit(tx, actor, `finding.${verb}`, after, auditedAs(before))
  return after
}
