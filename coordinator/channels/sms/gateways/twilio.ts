/** Twilio, Programmable Messaging. It chooses the alphabet and splits long texts itself. */
import { Type } from 'typebox'
import { fieldsOf } from '../../http/callback.ts'
import { canCallBack } from '../../http/reach.ts'
import { Created, refusalIn, retryOptions, twilioRequest, urlDefault } from '../../http/twilio-api.ts'
import { explain, failedReceipt, twilioCause } from '../../http/twilio-errors.ts'
import { isSignedByTwilio } from '../../http/twilio-signature.ts'
import { outcomeOf, parsed, unreadable, type Verdict } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Receipts, Secret, Sender, senderDefault } from './kind.ts'
import { isMessagingService, isName, plusNumber } from './numbers.ts'

/** Twilio may accept the request although the message has already failed. */
const failedStatuses: readonly string[] = ['failed', 'undelivered', 'canceled']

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
    const receipt = receiptUrl === undefined ? {} : { StatusCallback: receiptUrl + retryOptions }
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
    return rejected('refused', code === undefined ? undefined : { code, text: `${code} ${status}` })
  },
  callbacks: ({ url = urlDefault, sender = senderDefault, receipts, ...keys }) => ({
    senderIsName: isName(sender),
    givesReceipts: (publicUrl) => receipts ?? canCallBack(url, publicUrl),
    isAuthentic: (callback) => isSignedByTwilio(callback, keys),
    readReceipt(callback) {
      const { MessageStatus: status = '', ErrorCode: code } = fieldsOf(callback)
      if (status === 'delivered' || status === 'read') return { delivery: 'delivered', said: status }
      return failedStatuses.includes(status) ? failedReceipt(status, code) : null
    },
    readReply(callback) {
      const { MessageSid: id, From: from, Body: body = '', OptOutType: keyword } = fieldsOf(callback)
      // A Messaging Service can have keywords of its own, and says which standard one they stand for.
      const text = keyword === 'STOP' || keyword === 'START' ? keyword : body
      return id && from ? { id, from, text } : null
    },
    replyQuery: retryOptions,
    answer: { status: 200, xml: '<Response/>' },
  }),
})

function rejected(outcome: Verdict['outcome'], refusal: ReturnType<typeof refusalIn>): Verdict {
  const cause = twilioCause(refusal?.code)
  // A daily limit comes with status 429, but does not pass in a moment.
  const isFinal = outcome === 'unavailable' && cause === 'limit'
  return {
    outcome: isFinal ? 'refused' : outcome,
    cause,
    response: refusal?.text,
    note: explain(refusal?.code),
  }
}
