/** Vonage (Nexmo), SMS API. It always answers 200: each part of the message has a status of its own. */
import { Type } from 'typebox'
import { causesByCode } from '../../../core/notifications/blame.ts'
import { fieldsOf } from '../../http/callback.ts'
import { canCallBack } from '../../http/reach.ts'
import { basicLogin, formRequest } from '../../http/request.ts'
import { outcomeOf, parsed, unreadable, type Verdict } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Receipts, Secret, Sender, senderDefault } from './kind.ts'
import { bareNumber, isName, needsUnicode, plusNumber } from './numbers.ts'
import { hasTokenOfVonage, isSignedByVonage } from './vonage-signature.ts'

const Part = Type.Object({
  status: Type.String(),
  'message-id': Type.Optional(Type.String()),
  'error-text': Type.Optional(Type.String()),
})
const Parts = Type.Object({ messages: Type.Array(Part, { minItems: 1 }) })

/** 1, 10: too many requests. 5: an internal error at an unknown point. All others are rejections. */
const outcomes: Record<string, Verdict['outcome']> = {
  0: 'accepted',
  1: 'unavailable',
  5: 'unknown',
  10: 'unavailable',
}

const causeOfStatus = causesByCode({
  content: [12],
  address: [6, 7, 33],
  login: [4, 14, 32],
  limit: [9],
  account: [8, 11, 29],
  sender: [15],
})
/** A receipt has other codes. 11 and 99 are faults of a route, which only Vonage's support can repair. */
const causeOfError = causesByCode({
  content: [10],
  address: [3, 4, 5, 12, 13, 14, 15],
  opt_out: [9],
  account: [11, 99],
  filter: [6],
})

/** `accepted`, `buffered` and `unknown` are not final. */
const failedStatuses: readonly string[] = ['failed', 'rejected', 'expired', 'undeliverable']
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
    const cause = /^status 3\b.*\bto\b/.test(response) ? 'address' : causeOfStatus(failed?.status)
    return { outcome: outcomes[failed?.status ?? '0'] ?? 'refused', cause, response, providerId }
  },
  callbacks: ({ url = urlDefault, sender = senderDefault, receipts, signature_secret: key }) => ({
    senderIsName: isName(sender),
    givesReceipts: (publicUrl) =>
      receipts ?? (canCallBack(url, publicUrl) && publicUrl.length <= publicUrlLengthMax),
    // Vonage signs only if its support has switched that on for the account.
    isAuthentic: (callback) =>
      key === undefined || isSignedByVonage(fieldsOf(callback), key) || hasTokenOfVonage(callback, key),
    readReceipt(callback) {
      const { status = '', 'err-code': code } = fieldsOf(callback)
      if (status === 'delivered') return { delivery: 'delivered', said: status }
      if (!failedStatuses.includes(status)) return null
      const cause = causeOfError(code)
      return { delivery: 'failed', said: code ? `${status}, error ${code}` : status, ...(cause && { cause }) }
    },
    readReply(callback) {
      const fields = fieldsOf(callback)
      // The account's setting chooses the format of the SMS API or that of the Messages API.
      const { messageId: id = fields.message_uuid, msisdn: from = fields.from } = fields
      const { text = '', 'concat-part': part = '1', status } = fields
      // The URL for receipts may be the same.
      if (status !== undefined) return null
      // Each part of a long reply comes by itself, and only the first shows what is meant.
      return id && from && part === '1' ? { id, from: plusNumber(from), text } : null
    },
    answer: { status: 204 },
  }),
})
