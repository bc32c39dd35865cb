/** 46elks chooses the alphabet and splits long texts itself. Its error responses are plain text. */
import { Type } from 'typebox'
import { fieldsOf } from '../../http/callback.ts'
import { canCallBack } from '../../http/reach.ts'
import { basicLogin, formRequest } from '../../http/request.ts'
import { outcomeOf, parsed, unreadable } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Receipts, Secret, Sender, senderDefault } from './kind.ts'
import { isName, plusNumber } from './numbers.ts'

const Message = Type.Object({ id: Type.String({ minLength: 1 }), status: Type.Optional(Type.String()) })

const urlDefault = 'https://api.46elks.com'

export const elks46 = httpKind({
  fields: { account: Account, secret: Secret, sender: Sender, url: BaseUrl, receipts: Receipts },
  request({ account, secret, sender = senderDefault, url = urlDefault }, { to, text, receiptUrl }) {
    const receipt = receiptUrl === undefined ? {} : { whendelivered: receiptUrl }
    const message = { from: plusNumber(sender), to, message: text, ...receipt }
    return formRequest(`${url}/a1/sms`, message, basicLogin(account, secret))
  },
  read(answer) {
    const outcome = outcomeOf(answer.status)
    if (outcome !== 'accepted') return { outcome }
    const message = parsed(Message, answer)
    if (message === undefined) return unreadable
    const { id: providerId, status = 'created' } = message
    return { outcome: status === 'failed' ? 'refused' : outcome, providerId, response: status }
  },
  callbacks: ({ url = urlDefault, sender = senderDefault, receipts }) => ({
    senderIsName: isName(sender),
    givesReceipts: (publicUrl) => receipts ?? canCallBack(url, publicUrl),
    isAuthentic: () => true,
    readReceipt(callback) {
      const { status } = fieldsOf(callback)
      return status === 'delivered' || status === 'failed' ? { delivery: status, said: status } : null
    },
    readReply(callback) {
      const { id, from, message: text = '' } = fieldsOf(callback)
      return id && from ? { id, from, text } : null
    },
    // 46elks would send the body of our response as an SMS.
    answer: { status: 204 },
  }),
})
