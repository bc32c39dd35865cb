/** A phone call through the operator's Twilio account. */
import type { Channel } from '../channel.ts'
import { post } from '../http/post.ts'
import { basicLogin, formRequest } from '../http/request.ts'
import { phoneNumber } from '../sms/channel.ts'
import { callFault, numberOf } from './account.ts'
import { twimlOf } from './render.ts'

export const voice: Channel = {
  title: 'Phone call',
  fields: {
    address: {
      ...phoneNumber,
      read: (typed, country) => `tel:${phoneNumber.read(numberOf(typed), country)}`,
    },
  },
  async send({ address }, parcel, way) {
    const twilio = way.outlets.voice
    if (twilio === null) return { outcome: 'unavailable', said: 'the operator has not set up phone calls' }
    const fault = callFault(twilio, numberOf(address))
    if (fault !== null) return { outcome: 'refused', said: `the number ${fault}` }
    const { account, secret, sender, url = 'https://api.twilio.com' } = twilio
    const request = formRequest(
      `${url}/2010-04-01/Accounts/${encodeURIComponent(account)}/Calls.json`,
      { To: numberOf(address), From: sender, Twiml: twimlOf(parcel) },
      basicLogin(account, secret),
    )
    return await post('twilio', request, { ...way, isCustomers: false })
  },
}
