/** The operator's Twilio account for calls. */
import { parsePhoneNumberFromString } from 'libphonenumber-js/max'

export type VoiceAccount = {
  account: string
  secret: string
  /** The shared key, if a webhook rule of the account signs with one. */
  signature_secret?: string
  sender: string
  /** ISO codes of the countries that may be called. */
  countries: string[]
  url?: string
}

/** Why this number may not be called; null if it may. Toll fraud lives on expensive numbers. */
export function callError({ countries }: Pick<VoiceAccount, 'countries'>, number: string): string | null {
  const phone = parsePhoneNumberFromString(number)
  if (phone?.country === undefined || !countries.includes(phone.country))
    return `is in a country that the operator does not allow for calls (allowed: ${countries.join(', ')})`
  const type = phone.getType()
  return type === 'PREMIUM_RATE' || type === 'SHARED_COST'
    ? 'is a premium-rate number, which is never called'
    : null
}

/** A number that gets both calls and SMS is two destinations, so the one for calls is stored as a URI. */
export const numberOf = (address: string): string => address.replace(/^tel:/, '')
