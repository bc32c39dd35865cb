/** Tells the operator, once, of a time in which no coordinator ran. */
import { manifestRenewMs, manifestValidMs } from '../../../common/limits.ts'
import type { AbsenceAlert } from '../../core/notifications/alert.ts'
import { inTimeZone } from '../../core/notifications/reader.ts'
import { smsText } from '../../core/notifications/sms/alert-text.ts'
import { type Absence, findAbsence } from '../../core/operations/absence.ts'
import { onlyTimeZone } from '../../store/access/customers.ts'
import { countWatched, isPresenceFresh, renewPresence } from '../../store/operations/presence.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { writeNotifications } from '../notifications/write-notifications.ts'
import { operatorRecipients } from '../warnings/audience.ts'

/** Call the returned function before each heartbeat. `alertedForMs` is that of `AbsenceEvidence`. */
export function watchAbsences(context: DatabaseContext, alertedForMs: () => number): () => Promise<void> {
  const { database, runtime, coordinatorId } = context
  const clocks = () => ({ wallMs: runtime.wallMs(), monotonicMs: runtime.monotonicMs() })
  let last: ReturnType<typeof clocks> | null = null
  return async () => {
    const begun = clocks()
    if (!(await isPresenceFresh(database.system)))
      await inTransaction(context, async (tx) => {
        const before = await renewPresence(tx.sql, coordinatorId)
        const now = clocks()
        const elapsed = last && {
          wallMs: now.wallMs - last.wallMs,
          monotonicMs: now.monotonicMs - last.monotonicMs,
        }
        const absence = before && findAbsence({ ...before, elapsed, alertedForMs: alertedForMs() })
        if (absence) await report(tx, absence)
      })
    last = begun
  }
}

async function report(tx: Transaction, absence: Absence): Promise<void> {
  const { all, remote } = await countWatched(tx.sql, absence.since_ms)
  // A probe stops testing when its assignments expire.
  const hasExpired = absence.until_ms - absence.since_ms > manifestValidMs - manifestRenewMs
  const untested = hasExpired ? all : all - remote
  const alert: AbsenceAlert = { type: 'absence', ...absence, monitors: all, untested }
  tx.logger.warn(smsText(alert))
  const zone = await onlyTimeZone(tx.sql)
  for (const to of operatorRecipients(tx)) {
    const draft = { kind: 'absence', alert: inTimeZone(alert, to.channel, zone) } as const
    await writeNotifications(tx, { customer_id: null, id: null }, draft, [to])
  }
}
