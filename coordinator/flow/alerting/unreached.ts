/** Notifies the operator of alerts that do not reach their recipients. */
import { unreachedNotification } from '../../core/alerting/unreached.ts'
import { listUnreached, lockLastUnreached } from '../../store/alerting/escalations.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { operatorsOf } from '../notifications/operators.ts'
import { writeNotifications } from '../notifications/write-notifications.ts'

export const reportUnreached = (context: DatabaseContext): Promise<void> =>
  inTransaction(context, async (tx) => {
    for (const to of operatorsOf(tx)) {
      const lastReported = await lockLastUnreached(tx.sql, to.address)
      const alert = unreachedNotification(
        await listUnreached(tx.sql),
        lastReported,
        await databaseNowMs(tx.sql),
      )
      if (alert === null) continue
      await writeNotifications(tx, { customer_id: null, id: null }, { kind: alert.type, alert }, [to])
    }
  })
