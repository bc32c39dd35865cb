/** Twilio, Programmable Messaging. It chooses the alphabet and splits long texts itself. */
import { Type } from 'typebox'
import { basicLogin, formRequest } from '../../http/request.ts'
import { outcomeOf, parsed, unreadable } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Secret, Sender, senderDefault } from './kind.ts'
import { plusNumber } from './numbers.ts'

const Message = Type.Object({ sid: Type.String(), status: Type.String() })
const Refusal = Type.Object({ code: Type.Number(), message: Type.String() })

/** Twilio may accept the request although the message has already failed. */
const lost: readonly string[] = ['failed', 'undelivered', 'canceled']

export const twilio = httpKind({
  fields: { account: Account, secret: Secret, sender: Sender, url: BaseUrl },
  request({ account, secret, sender = senderDefault, url = 'https://api.twilio.com' }, { to, text }) {
    const address = `${url}/2010-04-01/Accounts/${encodeURIComponent(account)}/Messages.json`
    const isService = /^MG[0-9a-f]{32}$/i.test(sender)
    const from = isService ? { MessagingServiceSid: sender } : { From: plusNumber(sender) }
    return formRequest(address, { To: to, ...from, Body: text }, basicLogin(account, secret))
  },
  read(answer) {
    const outcome = outcomeOf(answer.status)
    if (outcome !== 'accepted') {
      const refusal = parsed(Refusal, answer)
      return { outcome, words: refusal && `${refusal.code} ${refusal.message}` }
    }
    const message = parsed(Message, answer)
    if (message === undefined) return unreadable
    const { sid: providerId, status } = message
    return lost.includes(status) ? { outcome: 'refused' } : { outcome, providerId, words: status }
  },
})
