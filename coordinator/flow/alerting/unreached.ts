/** Notifies the operator of alerts that do not reach their recipients. */
import { unreachedNotification } from '../../core/alerting/unreached.ts'
import { isOnlyWay, type WrittenMessage } from '../../core/notifications/carries.ts'
import { isFollowUp } from '../../core/notifications/follow-ups.ts'
import { listUnreached, lockLastUnreached } from '../../store/alerting/escalations.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { listFormerOperatorPrograms } from '../../store/notifications/former-destinations.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { operatorsOf } from '../notifications/operators.ts'
import { writeNotifications } from '../notifications/write-notifications.ts'

export const reportUnreached = (context: DatabaseContext): Promise<void> =>
  inTransaction(context, async (tx) => {
    const { sql } = tx
    // Calls come last, because they depend on what has become of the other messages.
    const current = operatorsOf(tx).toSorted(
      (a, b) => Number(a.channel === 'voice') - Number(b.channel === 'voice'),
    )
    const unchanged = new Map<string, WrittenMessage | null>()
    for (const to of [...current, ...(await listFormerOperatorPrograms(sql))]) {
      const last = await lockLastUnreached(sql, to.address)
      const all = await listUnreached(sql)
      const nowMs = await databaseNowMs(sql)
      const isLastResort =
        to.channel === 'voice' && isOnlyWay(current, ({ address }) => unchanged.get(address), nowMs)
      const alert = unreachedNotification(all, last, nowMs, isLastResort)
      if (alert === null) unchanged.set(to.address, last)
      else if (current.includes(to) || isFollowUp(alert.type))
        await writeNotifications(tx, { customer_id: null, id: null }, { kind: alert.type, alert }, [to])
    }
  })
