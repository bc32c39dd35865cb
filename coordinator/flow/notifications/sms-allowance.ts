/** Notifies the operator, once a day, if a customer exceeded its SMS allowance. No alert is withheld. */

import { dayMs } from '../../../common/durations.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { claimNotice } from '../../store/notifications/notice-keys.ts'
import {
  findLastNotifiedIncident,
  listSmsOverages,
  type SmsOverage,
} from '../../store/notifications/sms-allowance.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { notifyOperator } from './write-notifications.ts'

export async function reviewSmsAllowances(context: DatabaseContext): Promise<void> {
  for (const overage of await listSmsOverages(context.database.system)) {
    if (!(await inTransaction(context, (tx) => report(tx, overage)))) continue
    const { customer_id: customer, name, sms, sms_per_day } = overage
    context.logger.warn(
      { customer, name, sms, sms_per_day },
      'a customer has exceeded the daily SMS limit of their service level',
    )
  }
}

/** Unlike other notices, this one is attached to an incident, and appears in its log. */
async function report(tx: Transaction, { customer_id, ...overage }: SmsOverage): Promise<boolean> {
  if (!(await claimNotice(tx.sql, { type: 'sms_exceeded', subject_id: customer_id }))) return false
  const incident = await findLastNotifiedIncident(tx.sql, customer_id)
  if (incident === undefined) return false
  const nowMs = await databaseNowMs(tx.sql)
  // Notifications are unique per round, and the incident may last for days, so use the day as the round.
  const round = Math.floor(nowMs / dayMs)
  const alert = { type: 'sms_exceeded', ...overage, code: incident.code } as const
  await notifyOperator(tx, incident, nowMs, { kind: 'sms_exceeded', alert, round })
  return true
}
