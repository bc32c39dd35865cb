/** A phone call through the operator's Twilio account. */
import { accountKeys } from '../../core/notifications/accounts.ts'
import { isAccountCause } from '../../core/notifications/blame.ts'
import type { Channel, OutgoingMessage, SendOptions, Sent } from '../channel.ts'
import { post, type ResponseReader } from '../http/post.ts'
import { canCallBack } from '../http/reach.ts'
import { Created, refusalIn, retryOptions, twilioRequest, urlDefault } from '../http/twilio-api.ts'
import { twilioCause } from '../http/twilio-errors.ts'
import { parsed, unreadable } from '../http/verdict.ts'
import { phoneNumber } from '../sms/channel.ts'
import { causeOf } from '../sms/gateways/rejection.ts'
import { callError, numberOf, type VoiceAccount } from './account.ts'
import { keyPath } from './callbacks.ts'
import { twimlOf } from './render.ts'

/** Twilio rejects the whole call if it considers the status callback URL invalid. */
const invalidCallback = /^400 21609 /

export const voice: Channel = {
  title: 'Phone call',
  fields: {
    address: {
      ...phoneNumber,
      read: (typed, country) => `tel:${phoneNumber.read(numberOf(typed), country)}`,
    },
  },
  async send({ address }, outgoing, way) {
    const twilio = way.outlets.voice
    if (twilio === null)
      return {
        outcome: 'unavailable',
        cause: 'missing',
        carrier: accountKeys.voice,
        said: 'phone calls are not set up',
      }
    const to = numberOf(address)
    const error = callError(twilio, to)
    if (error !== null) return { outcome: 'refused', cause: 'address', said: `the number ${error}` }
    const { receiptUrl } = outgoing
    if (receiptUrl !== undefined && canCallBack(twilio.url ?? urlDefault, receiptUrl)) {
      const sent = await call(twilio, to, outgoing, receiptUrl, way)
      if (!invalidCallback.test(sent.said)) return { ...sent, givesReceipt: true }
    }
    return await call(twilio, to, outgoing, null, way)
  },
}

async function call(
  twilio: VoiceAccount,
  to: string,
  outgoing: OutgoingMessage,
  receiptUrl: string | null,
  way: SendOptions,
): Promise<Sent> {
  const keyUrl = receiptUrl === null || outgoing.link === null ? null : receiptUrl + keyPath
  const status = receiptUrl === null ? {} : { StatusCallback: receiptUrl + retryOptions }
  const fields = { To: to, From: twilio.sender, Twiml: twimlOf(outgoing, keyUrl), ...status }
  const sent = await post(
    'twilio',
    twilioRequest(twilio, 'Calls', fields),
    { ...way, isCustomers: false },
    read,
  )
  const isOutage = sent.cause === undefined && (sent.outcome === 'unavailable' || sent.outcome === 'unknown')
  return { ...sent, carrier: accountKeys.voice, ...(isOutage && { cause: 'outage' }) }
}

const read: ResponseReader = (answer) => {
  const { status } = answer
  if (status >= 300) {
    const refusal = refusalIn(answer)
    const byCode = twilioCause(refusal?.code)
    const cause = byCode === undefined && status < 500 ? causeOf(status, refusal?.text ?? '') : byCode
    const outcome = isAccountCause(cause) ? 'unavailable' : cause === undefined ? undefined : 'refused'
    return {
      ...(refusal && { said: `${status} ${refusal.text}` }),
      ...(outcome && { outcome, cause: cause ?? undefined }),
    }
  }
  const started = parsed(Created, answer)
  if (started === undefined) return { outcome: 'unknown', said: `${status} ${unreadable.note}` }
  if (started.status === 'failed') return { outcome: 'refused', said: `${status} failed` }
  return { said: `${status} ${started.status}`, providerId: started.sid }
}
