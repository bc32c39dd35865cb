/** 46elks. It chooses the alphabet and splits long texts itself. Its refusals are plain text. */
import { Type } from 'typebox'
import { basicLogin, formRequest } from '../../http/request.ts'
import { outcomeOf, parsed, unreadable } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Secret, Sender, senderDefault } from './kind.ts'
import { plusNumber } from './numbers.ts'

const Message = Type.Object({ id: Type.String({ minLength: 1 }), status: Type.Optional(Type.String()) })

export const elks46 = httpKind({
  fields: { account: Account, secret: Secret, sender: Sender, url: BaseUrl },
  request({ account, secret, sender = senderDefault, url = 'https://api.46elks.com' }, { to, text }) {
    const message = { from: plusNumber(sender), to, message: text }
    return formRequest(`${url}/a1/sms`, message, basicLogin(account, secret))
  },
  read(answer) {
    const outcome = outcomeOf(answer.status)
    if (outcome !== 'accepted') return { outcome }
    const message = parsed(Message, answer)
    if (message === undefined) return unreadable
    const { id: providerId, status = 'created' } = message
    return { outcome: status === 'failed' ? 'refused' : outcome, providerId, words: status }
  },
})
