/** Clickatell, One API. A response with status 202 may still reject the message or the whole request. */
import { Type } from 'typebox'
import { causesByCode } from '../../../core/notifications/blame.ts'
import { jsonRequest } from '../../http/request.ts'
import { outcomeOf, parsed, unreadable, type Verdict } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { BaseUrl, HeaderSecret, Sender } from './kind.ts'
import { bareNumber } from './numbers.ts'

const Code = Type.Union([Type.Number(), Type.String()])
const ApiError = Type.Object({ code: Code, description: Type.Optional(Type.String()) })
const MaybeError = Type.Optional(Type.Union([ApiError, Type.Null()]))
const Message = Type.Object({
  accepted: Type.Optional(Type.Boolean()),
  apiMessageId: Type.Optional(Type.Union([Type.String(), Type.Null()])),
  error: MaybeError,
})
const MaybeMessages = Type.Optional(Type.Union([Type.Array(Message), Type.Null()]))
const Messages = Type.Object({ messages: MaybeMessages, error: MaybeError })

/** 18, 19: internal errors. 43: too many requests. All other codes are rejections. */
const outcomes: Record<string, Verdict['outcome']> = { 18: 'unknown', 19: 'unknown', 43: 'unavailable' }

const causeOfCode = causesByCode({
  content: [24, 100],
  address: [25, 27],
  opt_out: [26],
  login: [1],
  limit: [20],
  account: [2, 3, 7, 28, 38, 39, 46],
  sender: [44, 45, 110],
})

export const clickatell = httpKind({
  fields: { secret: HeaderSecret, sender: Sender, url: BaseUrl },
  request({ secret, sender, url = 'https://platform.clickatell.com' }, { to, text, reference }) {
    const from = sender === undefined ? {} : { from: bareNumber(sender) }
    const message = { channel: 'sms', to: bareNumber(to), ...from, content: text, clientMessageId: reference }
    return jsonRequest(`${url}/v1/message`, { messages: [message] }, { authorization: secret })
  },
  read(answer) {
    const outcome = outcomeOf(answer.status)
    const said = parsed(Messages, answer)
    const [message] = said?.messages ?? []
    const error = message?.error ?? said?.error
    const response = error ? `${error.code} ${error.description ?? ''}` : undefined
    // These codes also come with status 400, which alone would mean a rejection.
    const byCode = outcomes[error?.code ?? '']
    if (byCode !== undefined && answer.status < 500) return { outcome: byCode, response }
    const cause = causeOfCode(error?.code)
    if (outcome !== 'accepted') return { outcome, cause, response }
    const isRefused = Boolean(error) || message?.accepted === false
    if (isRefused) return { outcome: 'refused', cause, response }
    if (message?.accepted !== true) return unreadable
    return { outcome, providerId: message.apiMessageId ?? undefined, response: 'accepted' }
  },
})
