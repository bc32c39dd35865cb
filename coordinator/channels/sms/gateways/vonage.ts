/** Vonage (Nexmo), SMS API. It always answers 200: each part of the message has a status of its own. */
import { Type } from 'typebox'
import { formRequest } from '../../http/request.ts'
import { outcomeOf, parsed, unreadable, type Verdict } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Secret, Sender, senderDefault } from './kind.ts'
import { bareNumber, needsUnicode } from './numbers.ts'

const Part = Type.Object({
  status: Type.String(),
  'message-id': Type.Optional(Type.String()),
  'error-text': Type.Optional(Type.String()),
})
const Parts = Type.Object({ messages: Type.Array(Part, { minItems: 1 }) })

/** All other codes are refusals. 1: too many requests. 5: an internal error at an unknown point. */
const outcomes: Record<string, Verdict['outcome']> = { 0: 'accepted', 1: 'unavailable', 5: 'unknown' }

export const vonage = httpKind({
  fields: { account: Account, secret: Secret, sender: Sender, url: BaseUrl },
  request({ account, secret, sender = senderDefault, url = 'https://rest.nexmo.com' }, { to, text }) {
    const login = { api_key: account, api_secret: secret }
    const message = { text, type: needsUnicode(text) ? 'unicode' : 'text' }
    return formRequest(`${url}/sms/json`, {
      ...login,
      to: bareNumber(to),
      from: bareNumber(sender),
      ...message,
    })
  },
  read(answer) {
    const outcome = outcomeOf(answer.status)
    if (outcome !== 'accepted') return { outcome }
    const parts = parsed(Parts, answer)?.messages
    if (parts === undefined) return unreadable
    const failed = parts.find(({ status }) => status !== '0')
    const words = failed ? `status ${failed.status} ${failed['error-text'] ?? ''}` : 'status 0'
    const isMixed = failed !== undefined && parts.some(({ status }) => status === '0')
    if (isMixed) return { outcome: 'unknown', words, note: 'part of the message was accepted' }
    const providerId = parts[0]?.['message-id']
    return { outcome: outcomes[failed?.status ?? '0'] ?? 'refused', words, providerId }
  },
})
