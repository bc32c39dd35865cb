/**
 * Sends the monthly reports. They bypass the outbox, which resends a message if its delivery is uncertain,
 * and where a report that takes seconds to compute would delay alerts.
 */
import { errorMessage, MailscoutError } from '../../../../common/errors.ts'
import type { Sent } from '../../../channels/channel.ts'
import { email, noAccount, sendMail } from '../../../channels/email/channel.ts'
import { fitToStore } from '../../../channels/kinds.ts'
import { hideSecrets } from '../../../channels/secrets.ts'
import { daysOfMonth } from '../../../core/time/days.ts'
import type { DatabaseContext } from '../../../flow/context.ts'
import type { HeavyWork, TaskContext } from '../../../flow/heavy-work.ts'
import { oneByOne, type Queue } from '../../../flow/queues/queue.ts'
import { readBranding } from '../../../store/settings/branding.ts'
import { nextMail, retryMs, stateAfter } from '../core/mail.ts'
import { findReportCustomer } from '../store/customers.ts'
import {
  type ClaimedMail,
  claimDueCustomers,
  claimMails,
  type DueCustomer,
  planMail,
  recordMail,
  reportsToPlan,
  reportsToSend,
} from '../store/mails.ts'
import { buildMonthlyReport } from './build.ts'
import { reportMail } from './mail.ts'

type Context = Pick<DatabaseContext, 'database' | 'settings' | 'runtime' | 'logger'> & {
  heavyWork: HeavyWork
}

export const reportScheduleQueue = (): Queue<DueCustomer> => ({
  rows: reportsToPlan,
  title: 'Scheduling the monthly report',
  claim: claimDueCustomers,
  keyOf: ({ id }) => id,
  handle: oneByOne(({ sql }, { id, due_ms, time_zone, now_ms }) =>
    planMail(sql, id, nextMail(due_ms, time_zone, now_ms)),
  ),
})

export const reportMailQueue = (context: Context): Queue<ClaimedMail> => ({
  rows: reportsToSend,
  title: 'Monthly report',
  claim: claimMails,
  keyOf: ({ customer_id, month }) => `${customer_id} ${month}`,
  leaseMs: retryMs,
  async perform(claimed) {
    const sent = await attempt(context, claimed).catch(async (error: unknown) => {
      await record(context, claimed, { outcome: 'unavailable', said: errorMessage(error) })
      throw error
    })
    await record(context, claimed, sent)
  },
})

export const responseOf = (said: string, settings: Context['settings']): string =>
  fitToStore(hideSecrets(said, email, { kind: 'email', address: '' }, { link: null }, settings))

async function record(
  { database, logger, settings }: Context,
  claimed: ClaimedMail,
  { outcome, said }: Sent,
): Promise<void> {
  const state = stateAfter(outcome, claimed.waited_ms)
  const response = responseOf(said, settings)
  await recordMail(database.system, claimed, state, response)
  const facts = { customer_id: claimed.customer_id, month: claimed.month, state, response }
  if (state === 'sent') logger.info(facts, 'a monthly report was sent')
  else logger.warn(facts, 'a monthly report was not sent')
}

type Wanted = Pick<ClaimedMail, 'customer_id' | 'month' | 'recipients'> & {
  from: Parameters<typeof reportMail>[2]
}

export async function writeMail(
  { database }: TaskContext,
  { customer_id: id, month, from, recipients }: Wanted,
) {
  const customer = await findReportCustomer(database.system, id, id)
  if (customer === undefined) throw new MailscoutError('NOT_FOUND', 'No such customer')
  const report = await buildMonthlyReport(
    (work) => database.asCustomer(id, work),
    customer,
    daysOfMonth(month),
  )
  return reportMail(report, await readBranding(database.system), from, recipients)
}

export const mailTask = { module: import.meta.url, run: writeMail }

async function attempt(
  { database, heavyWork, runtime, settings: { smtp } }: Context,
  claimed: ClaimedMail,
): Promise<Sent> {
  if (claimed.recipients.length === 0)
    return { outcome: 'refused', said: 'the customer no longer has recipients' }
  if (smtp === null) return noAccount
  const turn = { owner: claimed.customer_id, name: 'monthly report' }
  const mail = await heavyWork.run(turn, mailTask, () => ({ ...claimed, from: smtp.from }))
  // Record the attempt first, so that no other coordinator sends the report again if this one crashes.
  const isOurs = await recordMail(database.system, claimed, 'unknown', 'no response was recorded')
  return isOurs
    ? await sendMail(smtp, mail, runtime)
    : { outcome: 'unavailable', said: 'another coordinator took over' }
}
