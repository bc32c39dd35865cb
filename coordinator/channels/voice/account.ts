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

/** Why this number may not be called, or null if it may. Guards against toll fraud with expensive numbers. */
export function callError({ countries }: Pick<VoiceAccount, 'countries'>, number: string): string | null {
  const phone = parsePhoneNumberFromString(number)
  if (phone?.country === undefined || !countries.includes(phone.country))
    return `is in a country that is not allowed for calls (allowed: ${countries.join(', ')})`
  const type = phone.getType()
  return type === 'PREMIUM_RATE' || type === 'SHARED_COST'
    ? 'is a premium-rate number, which is never called'
    : null
}

/** Voice addresses are stored as `tel:` URIs, so calls and SMS to one number are separate destinations. */
export const numberOf = (address: string): string => address.replace(/^tel:/, '')
