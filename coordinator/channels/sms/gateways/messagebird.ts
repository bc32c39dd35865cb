/** MessageBird, SMS API at rest.messagebird.com. The body may contain errors regardless of the status. */
import { Type } from 'typebox'
import { jsonRequest } from '../../http/request.ts'
import { outcomeOf, parsed, unreadable } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { BaseUrl, HeaderSecret, Sender, senderDefault } from './kind.ts'
import { bareNumber, needsUnicode } from './numbers.ts'

const Errors = Type.Object({
  errors: Type.Array(Type.Object({ code: Type.Number(), description: Type.String() }), { minItems: 1 }),
})
const Recipients = Type.Object({ items: Type.Array(Type.Object({ status: Type.String() })) })
const Message = Type.Object({ id: Type.String({ minLength: 1 }), recipients: Type.Optional(Recipients) })

const newerKeys = 'keys of the newer Bird platform do not work with this API'

export const messagebird = httpKind({
  fields: { secret: HeaderSecret, sender: Sender, url: BaseUrl },
  request({ secret, sender = senderDefault, url = 'https://rest.messagebird.com' }, { to, text, reference }) {
    const ends = { recipients: bareNumber(to), originator: bareNumber(sender) }
    const message = { ...ends, body: text, datacoding: needsUnicode(text) ? 'unicode' : 'plain', reference }
    return jsonRequest(`${url}/messages`, message, { authorization: `AccessKey ${secret}` })
  },
  read(answer) {
    const outcome = outcomeOf(answer.status)
    const [error] = parsed(Errors, answer)?.errors ?? []
    const response = error && `${error.code} ${error.description}`
    if (answer.status === 401) return { outcome, response, note: newerKeys }
    const cause = error?.description.includes('recipients found') ? 'address' : undefined
    if (outcome !== 'accepted') return { outcome, cause, response }
    if (error) return { outcome: 'refused', cause, response }
    const message = parsed(Message, answer)
    if (message === undefined) return unreadable
    const status = message.recipients?.items[0]?.status
    if (status === 'delivery_failed') return { outcome: 'refused', response: status }
    return { outcome, providerId: message.id, response: status ?? 'created' }
  },
})
