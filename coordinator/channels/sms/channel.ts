/** SMS. The text is in core/sms, the providers are in `gateways`. */
import { readPhone } from '../../core/sms/phone-numbers.ts'
import type { ChannelForm, Field } from '../channel.ts'

export const phoneNumber: Field = {
  title: 'Phone number',
  description: "With + and country code, or in the national format of the customer's country",
  example: '+61412345678',
  read(typed, country) {
    if (typed.length > 64 || !/\p{Nd}/u.test(typed))
      throw new Error('must be a phone number, like +61412345678')
    return readPhone(typed, country)
  },
}

export const sms: ChannelForm = { title: 'SMS', fields: { address: phoneNumber } }
