/** Sends an operator the monthly e-mail of a customer. What the customer has been sent does not change. */
import { MailscoutError } from '../../../../common/errors.ts'
import { domainOf } from '../../../../common/mail/headers.ts'
import { sleep, uuidv7 } from '../../../../common/runtime.ts'
import { change } from '../../../api/change.ts'
import type { ApiContext, ApiServer } from '../../../api/context.ts'
import { RateLimited } from '../../../api/problem.ts'
import { TokenBuckets } from '../../../api/rate-limit.ts'
import { sendMail } from '../../../channels/email/channel.ts'
import { CustomerId, field, query } from '../../../contract/schemas.ts'
import { type Actor, audit } from '../../../manage/actor.ts'
import { found } from '../../../manage/errors.ts'
import { findAccount } from '../../../store/access/accounts.ts'
import { NewReportPreview, ReportPreview } from '../contract/mail-preview.ts'
import { mailTask, responseOf } from '../flow/queues.ts'
import { findReportCustomer } from '../store/customers.ts'
import { customerRate, daysOf } from './monthly-reports.ts'

/** Proxies and browsers give up soon after this. */
const answerMsMax = 15_000

const schema = {
  tags: ['reports'],
  operationId: 'previewReportMail',
  summary: "Send a customer's monthly e-mail to yourself",
  description:
    'It goes to the address of your account or, with an API key, to the first e-mail address among the ' +
    "operator's destinations. The customer gets nothing, and its own e-mail is not affected.",
  params: query({ id: field(CustomerId, 'The id of the customer') }),
  body: NewReportPreview,
  response: { 200: ReportPreview },
}

export function registerMailPreview(app: ApiServer, context: ApiContext): void {
  const { database, heavyWork, runtime, settings } = context
  const rates = new TokenBuckets(customerRate)
  app.post('/reports/:id/send-to-me', { config: { needs: 'operator' }, schema }, async (request, reply) => {
    const { identity, params, body } = request
    const { id, time_zone, now_ms } = found(
      await findReportCustomer(database.system, null, params.id),
      'customer',
    )
    const month = daysOf(body, time_zone, now_ms).first_day.slice(0, 7)
    const { smtp } = settings
    if (smtp === null)
      throw new MailscoutError('CONFLICT', 'There is no account for alert e-mails: set one up under Settings')
    const address = await ownAddress(context, identity)
    const allowed = rates.take(identity.key_id, runtime.monotonicMs())
    if (!allowed.taken) throw new RateLimited('You have asked for too many reports', allowed.retryAfterS)
    const mail = await heavyWork.run({ owner: 'operator', name: 'monthly report' }, mailTask, () => ({
      customer_id: id,
      month,
      from: smtp.from,
      recipients: [address],
    }))
    let isRepeated = true
    const unknown = await change(context, { request, reply }, async (tx) => {
      isRepeated = false
      // Not filed under the customer, who has no part in it.
      await audit(tx, identity, 'customer.preview_report', { id }, { month })
      return { address, outcome: 'unknown', response: null }
    })
    if (isRepeated) return unknown
    // A mailbox that also gets the real e-mail would drop that as a duplicate.
    const messageId = `<preview.${uuidv7(runtime)}@${domainOf(smtp.from)}>`
    const sending = sendMail(smtp, { ...mail, messageId }, runtime)
    return await Promise.race([
      sending.then(({ outcome, said }) => ({ address, outcome, response: responseOf(said, settings) })),
      sleep(runtime, answerMsMax).then(() => unknown),
    ])
  })
}

async function ownAddress({ database, settings }: ApiContext, { key_id }: Actor): Promise<string> {
  const address =
    (await findAccount(database.system, key_id))?.email ??
    settings.operator.find(({ destination }) => destination.kind === 'email')?.destination.address
  if (address !== undefined) return address
  throw new MailscoutError(
    'CONFLICT',
    "An API key has no e-mail address: sign in with your account, or add one to the operator's destinations",
  )
}
