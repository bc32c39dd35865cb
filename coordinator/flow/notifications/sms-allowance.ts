/** Notifies the operator, once a day, if a customer exceeded its SMS allowance. No alert is withheld. */

import { dayMs } from '../../../common/durations.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { claimSmsOverages } from '../../store/notifications/sms-allowance.ts'
import type { DatabaseContext } from '../context.ts'
import { notifyOperator } from './write-notifications.ts'

export async function reviewSmsAllowances(context: DatabaseContext): Promise<void> {
  const reported = await context.database.system.begin(async (sql) => {
    const overdrafts = await claimSmsOverages(sql)
    const tx = { ...context, sql }
    const nowMs = await databaseNowMs(tx.sql)
    // Notifications are unique per round, and the incident may last for days, so use the day as the round.
    const round = Math.floor(nowMs / dayMs)
    for (const { customer_id, incident_id: id, code, ...overdraft } of overdrafts) {
      const alert = { type: 'sms_exceeded', ...overdraft, code } as const
      await notifyOperator(tx, { customer_id, id, code }, nowMs, { kind: 'sms_exceeded', alert, round })
    }
    return overdrafts
  })
  for (const { customer_id: customer, name, sms, sms_per_day } of reported)
    context.logger.warn(
      { customer, name, sms, sms_per_day },
      'a customer has exceeded the daily SMS limit of their service level',
    )
}
