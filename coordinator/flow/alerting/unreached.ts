/** Notifies the operator of alerts that do not reach their recipients. */
import { unreachedNotification } from '../../core/alerting/unreached.ts'
import { isFollowUp } from '../../core/notifications/follow-ups.ts'
import { listUnreached, lockLastUnreached } from '../../store/alerting/escalations.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { listFormerOperatorPrograms } from '../../store/notifications/former-destinations.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { operatorsOf } from '../notifications/operators.ts'
import { writeNotifications } from '../notifications/write-notifications.ts'

export const reportUnreached = (context: DatabaseContext): Promise<void> =>
  inTransaction(context, async (tx) => {
    const current = operatorsOf(tx)
    for (const to of [...current, ...(await listFormerOperatorPrograms(tx.sql))]) {
      const lastReported = await lockLastUnreached(tx.sql, to.address)
      const alert = unreachedNotification(
        await listUnreached(tx.sql),
        lastReported,
        await databaseNowMs(tx.sql),
      )
      if (alert === null || !(current.includes(to) || isFollowUp(alert.type))) continue
      await writeNotifications(tx, { customer_id: null, id: null }, { kind: alert.type, alert }, [to])
    }
  })
