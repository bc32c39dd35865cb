/** Vonage (Nexmo), SMS API. It always answers 200: each part of the message has a status of its own. */
import { Type } from 'typebox'
import { fieldsOf } from '../../http/callback.ts'
import { canCallBack } from '../../http/reach.ts'
import { basicLogin, formRequest } from '../../http/request.ts'
import { outcomeOf, parsed, unreadable, type Verdict } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Receipts, Secret, Sender, senderDefault } from './kind.ts'
import { bareNumber, needsUnicode, plusNumber } from './numbers.ts'
import { isSignedByVonage } from './vonage-signature.ts'

const Part = Type.Object({
  status: Type.String(),
  'message-id': Type.Optional(Type.String()),
  'error-text': Type.Optional(Type.String()),
})
const Parts = Type.Object({ messages: Type.Array(Part, { minItems: 1 }) })

/** 1: too many requests. 5: an internal error at an unknown point. All other error codes are rejections. */
const outcomes: Record<string, Verdict['outcome']> = { 0: 'accepted', 1: 'unavailable', 5: 'unknown' }

/** `accepted`, `buffered` and `unknown` are not final. */
const failedStatuses: readonly string[] = ['failed', 'rejected', 'expired']
/** Vonage accepts callback URLs of up to 100 characters, and our path has 56. */
const publicUrlLengthMax = 44
const urlDefault = 'https://rest.nexmo.com'

export const vonage = httpKind({
  fields: {
    account: Account,
    secret: Secret,
    sender: Sender,
    url: BaseUrl,
    receipts: Receipts,
    signature_secret: Type.Optional(Secret),
  },
  request({ account, secret, sender = senderDefault, url = urlDefault }, { to, text, receiptUrl }) {
    const message = { text, type: needsUnicode(text) ? 'unicode' : 'text' }
    const fields = {
      to: bareNumber(to),
      from: bareNumber(sender),
      ...message,
      ...(receiptUrl === undefined ? {} : { callback: receiptUrl, 'status-report-req': '1' }),
    }
    return formRequest(`${url}/sms/json`, fields, basicLogin(account, secret))
  },
  read(answer) {
    const outcome = outcomeOf(answer.status)
    if (outcome !== 'accepted') return { outcome }
    const parts = parsed(Parts, answer)?.messages
    if (parts === undefined) return unreadable
    const failed = parts.find(({ status }) => status !== '0')
    const response = failed ? `status ${failed.status} ${failed['error-text'] ?? ''}` : 'status 0'
    const isMixed = failed !== undefined && parts.some(({ status }) => status === '0')
    if (isMixed) return { outcome: 'unknown', response, note: 'part of the message was accepted' }
    const providerId = parts[0]?.['message-id']
    return { outcome: outcomes[failed?.status ?? '0'] ?? 'refused', response, providerId }
  },
  causes: [
    [/^status 4\b/, 'login'],
    [/^status [67]\b|^status 3\b.*\bto\b/, 'number'],
    [/^status (9|29)\b/, 'account'],
    [/^status 15\b/, 'sender'],
  ],
  callbacks: ({ url = urlDefault, receipts, signature_secret: key }) => ({
    givesReceipts: (publicUrl) =>
      receipts ?? (canCallBack(url, publicUrl) && publicUrl.length <= publicUrlLengthMax),
    // Vonage signs only if its support has switched that on for the account.
    isAuthentic: (callback) => key === undefined || isSignedByVonage(fieldsOf(callback), key),
    readReceipt(callback) {
      const { status = '', 'err-code': code } = fieldsOf(callback)
      if (status === 'delivered') return { delivery: 'delivered', said: status }
      return failedStatuses.includes(status)
        ? { delivery: 'failed', said: code ? `${status}, error ${code}` : status }
        : null
    },
    readReply(callback) {
      const { messageId: id, msisdn: from, text = '', 'concat-part': part = '1' } = fieldsOf(callback)
      // Each part of a long reply comes by itself, and only the first shows what is meant.
      return id && from && part === '1' ? { id, from: plusNumber(from), text } : null
    },
    answer: { status: 204 },
  }),
})
