/** Twilio, Programmable Messaging. It chooses the alphabet and splits long texts itself. */
import { Type } from 'typebox'
import { fieldsOf } from '../../http/callback.ts'
import { canCallBack } from '../../http/reach.ts'
import { Created, refusalIn, twilioRequest, urlDefault } from '../../http/twilio-api.ts'
import { isSignedByTwilio } from '../../http/twilio-signature.ts'
import { outcomeOf, parsed, unreadable, type Verdict } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Receipts, Secret, Sender, senderDefault } from './kind.ts'
import { isMessagingService, plusNumber } from './numbers.ts'

/** Twilio may accept the request although the message has already failed. */
const failedStatuses: readonly string[] = ['failed', 'undelivered', 'canceled']

/** Carriers block these senders. Twilio reports that in a receipt, or at once. */
const unregistered: Partial<Record<string, string>> = {
  30032: 'the toll-free sender is not verified',
  30034: 'the sender is not registered for US 10DLC',
}
const Failed = Type.Object({ error_code: Type.Number() })

export const twilio = httpKind({
  fields: {
    account: Account,
    secret: Secret,
    sender: Sender,
    url: BaseUrl,
    receipts: Receipts,
    signature_secret: Type.Optional(Secret),
  },
  request({ sender = senderDefault, ...login }, { to, text, receiptUrl }) {
    const from = isMessagingService(sender) ? { MessagingServiceSid: sender } : { From: plusNumber(sender) }
    const receipt = receiptUrl === undefined ? {} : { StatusCallback: receiptUrl }
    return twilioRequest(login, 'Messages', { To: to, ...from, Body: text, ...receipt })
  },
  read(answer) {
    const outcome = outcomeOf(answer.status)
    if (outcome !== 'accepted') return rejected(outcome, refusalIn(answer))
    const message = parsed(Created, answer)
    if (message === undefined) return unreadable
    const { sid: providerId, status } = message
    if (!failedStatuses.includes(status)) return { outcome, providerId, response: status }
    const code = parsed(Failed, answer)?.error_code
    return rejected('refused', code === undefined ? undefined : `${code} ${status}`)
  },
  causes: [
    [/^(21211|21610|21614)\b/, 'number'],
    [/^(21212|21606|30032|30034)\b/, 'sender'],
    [/^(21608|572006)\b/, 'account'],
    // The number's country is not enabled, or does not allow this sender.
    [/^(21408|21612)\b/, null],
  ],
  callbacks: ({ url = urlDefault, receipts, ...keys }) => ({
    givesReceipts: (publicUrl) => receipts ?? canCallBack(url, publicUrl),
    isAuthentic: (callback) => isSignedByTwilio(callback, keys),
    readReceipt(callback) {
      const { MessageStatus: status = '', ErrorCode: code } = fieldsOf(callback)
      if (status === 'delivered' || status === 'read') return { delivery: 'delivered', said: status }
      if (!failedStatuses.includes(status)) return null
      const said = code ? `${status}, error ${code}` : status
      const reason = unregistered[Number(code)]
      return reason === undefined
        ? { delivery: 'failed', said }
        : { delivery: 'failed', said: `${said}: ${reason}`, cause: 'sender' }
    },
    readReply(callback) {
      const { MessageSid: id, From: from, Body: text = '' } = fieldsOf(callback)
      return id && from ? { id, from, text } : null
    },
    answer: { status: 200, xml: '<Response/>' },
  }),
})

const rejected = (outcome: Verdict['outcome'], response: string | undefined): Verdict => ({
  outcome,
  response,
  note: unregistered[Number.parseInt(response ?? '', 10)],
})
