/** Twilio, Programmable Messaging. It chooses the alphabet and splits long texts itself. */
import { Type } from 'typebox'
import { fieldsOf } from '../../http/callback.ts'
import { canCallBack } from '../../http/reach.ts'
import { Created, refusalIn, twilioRequest, urlDefault } from '../../http/twilio-api.ts'
import { isSignedByTwilio } from '../../http/twilio-signature.ts'
import { outcomeOf, parsed, unreadable } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Receipts, Secret, Sender, senderDefault } from './kind.ts'
import { isMessagingService, plusNumber } from './numbers.ts'

/** Twilio may accept the request although the message has already failed. */
const failedStatuses: readonly string[] = ['failed', 'undelivered', 'canceled']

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
    if (outcome !== 'accepted') return { outcome, response: refusalIn(answer) }
    const message = parsed(Created, answer)
    if (message === undefined) return unreadable
    const { sid: providerId, status } = message
    return failedStatuses.includes(status)
      ? { outcome: 'refused' }
      : { outcome, providerId, response: status }
  },
  callbacks: ({ url = urlDefault, receipts, ...keys }) => ({
    givesReceipts: (publicUrl) => receipts ?? canCallBack(url, publicUrl),
    isAuthentic: (callback) => isSignedByTwilio(callback, keys),
    readReceipt(callback) {
      const { MessageStatus: status = '', ErrorCode: code } = fieldsOf(callback)
      if (status === 'delivered' || status === 'read') return { delivery: 'delivered', said: status }
      return failedStatuses.includes(status)
        ? { delivery: 'failed', said: code ? `${status}, error ${code}` : status }
        : null
    },
    readReply(callback) {
      const { MessageSid: id, From: from, Body: text = '' } = fieldsOf(callback)
      return id && from ? { id, from, text } : null
    },
    answer: { status: 200, xml: '<Response/>' },
  }),
})
