/** Number formats and text encodings that SMS providers expect. */
import { septets } from '../../../core/notifications/sms/gsm7.ts'

/** A number as people write it: `+61 400 000 000`, `0061-400-000-000`. Short codes do not match. */
export const longNumber = /^(?:\+|00)?[\d\s()./-]{7,}$/

/** Formats a number like `61400000000`. Sender names are unchanged. */
export const bareNumber = (number: string): string =>
  longNumber.test(number) ? number.replace(/\D/g, '').replace(/^00/, '') : number

/** Formats a number like `+61400000000`. Sender names are unchanged. */
export const plusNumber = (number: string): string =>
  longNumber.test(number) ? `+${bareNumber(number)}` : number

/** Whether the text has a character outside the GSM alphabet: Cyrillic, most of Greek, Chinese. */
export const needsUnicode = (text: string): boolean => septets(text) === null

/** An SMS has room for a name of 11 characters. Twilio also takes the ID of a messaging service. */
export function hasOverlongSender(gateway: object): boolean {
  const sender = 'sender' in gateway ? String(gateway.sender) : ''
  return sender.length > 11 && !longNumber.test(sender) && !isMessagingService(sender)
}

export const isMessagingService = (sender: string): boolean => /^MG[0-9a-f]{32}$/i.test(sender)

/** Nobody can reply to a name. */
export const isName = (sender: string): boolean => /\p{L}/u.test(sender) && !isMessagingService(sender)
