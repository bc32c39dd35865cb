/**
 * BulkSMS, JSON API. We do not use its `deduplication-id`, which has only 31 bits. An SMS with a colliding
 * id, or one that is retried after a failure, would count as sent and never be delivered.
 */
import { Type } from 'typebox'
import { basicLogin, jsonRequest } from '../../http/request.ts'
import { outcomeOf, parsed, unreadable } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Secret, Sender } from './kind.ts'
import { needsUnicode, plusNumber } from './numbers.ts'

const MaybeText = Type.Optional(Type.Union([Type.String(), Type.Null()]))
const Status = Type.Object({ type: Type.String(), subtype: MaybeText })
const Messages = Type.Array(Type.Object({ id: Type.String(), status: Status }), { minItems: 1 })
const Refusal = Type.Object({ title: Type.String(), detail: MaybeText })

export const bulksms = httpKind({
  fields: { account: Account, secret: Secret, sender: Sender, url: BaseUrl },
  request({ account, secret, sender, url = 'https://api.bulksms.com' }, { to, text }) {
    const from = sender === undefined ? {} : { from: plusNumber(sender) }
    const message = { to, ...from, body: text, encoding: needsUnicode(text) ? 'UNICODE' : 'TEXT' }
    return jsonRequest(`${url}/v1/messages`, message, basicLogin(account, secret))
  },
  read(answer) {
    const outcome = outcomeOf(answer.status)
    if (outcome !== 'accepted') {
      const refusal = parsed(Refusal, answer)
      return { outcome, response: refusal && [refusal.title, refusal.detail].filter(Boolean).join(': ') }
    }
    const [message] = parsed(Messages, answer) ?? []
    if (message === undefined || message.status.type === 'UNKNOWN') return unreadable
    const { type, subtype } = message.status
    const cause = subtype === 'BLOCKED' ? 'address' : undefined
    if (type === 'FAILED') return { outcome: 'refused', cause, response: `${type} ${subtype ?? ''}` }
    return { outcome, providerId: message.id, response: type }
  },
})
