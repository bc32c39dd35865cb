import { MailscoutError } from '../../../common/errors.ts'
import {
  acknowledgeFindings,
  announceFindings,
  type FindingRow,
  findFinding,
  saveFinding,
} from '../../store/findings/findings.ts'
import { cancelNotifications } from '../../store/findings/notifications.ts'
import { requestReview } from '../../store/findings/reviews.ts'
import { lockMonitorForChange } from '../../store/monitors/monitors.ts'
import { type Actor, audit, type ById, readLocked, type Tx } from '../actor.ts'
import { found } from '../errors.ts'

const lockedFinding = ({ sql }: Tx, actor: Actor, id: string): Promise<FindingRow> =>
  readLocked(
    async () => found(await findFinding(sql, actor.customer_id, id), 'warning'),
    ({ customer_id, monitor_id }) => lockMonitorForChange(sql, customer_id, monitor_id),
  )

const auditedAs = ({ monitor_name, monitor_id, kind }: FindingRow) => ({
  name: monitor_name,
  monitor_id,
  kind,
})

/** Repeating a request changes nothing. */
export async function acknowledgeFinding(tx: Tx, actor: Actor, { id }: ById): Promise<FindingRow> {
  const finding = await lockedFinding(tx, actor, id)
  if (finding.acknowledged_ms !== null) return finding
  if (finding.closed_ms !== null)
    throw new MailscoutError('CONFLICT', 'This warning is closed: only an open one can be acknowledged')
  await acknowledgeFindings(tx.sql, finding, actor.name)
  await audit(tx, actor, 'finding.acknowledge', finding, auditedAs(finding))
  return found(await findFinding(tx.sql, actor.customer_id, id), 'warning')
}

/** Repeating a request changes nothing. */
export async function muteOrUnmuteFinding(
  tx: Tx,
  actor: Actor,
  { id, verb }: ById & { verb: 'mute' | 'unmute' },
): Promise<FindingRow> {
  const { sql } = tx
  const before = await lockedFinding(tx, actor, id)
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
  await saveFinding(sql, after)
  if (!mutes) await requestReview(sql, after)
  await announceFindings(sql, [after])
  await audit(tx, actor, `finding.${verb}`, after, auditedAs(before))
  return after
}
