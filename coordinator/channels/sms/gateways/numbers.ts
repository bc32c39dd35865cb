/** The forms of numbers and text that SMS providers want. */
import { septets } from '../../../core/sms/gsm7.ts'

/** A number as people write it: `+61 400 000 000`, `0061-400-000-000`. Short codes do not match. */
export const longNumber = /^(?:\+|00)?[\d\s()./-]{7,}$/

/** `61400000000`. Names stay as they are. */
export const bareNumber = (number: string): string =>
  longNumber.test(number) ? number.replace(/\D/g, '').replace(/^00/, '') : number

/** `+61400000000`. Names stay as they are. */
export const plusNumber = (number: string): string =>
  longNumber.test(number) ? `+${bareNumber(number)}` : number

/** Whether a character is missing in the alphabet of ordinary SMS: Cyrillic, most of Greek, Chinese. */
export const needsUnicode = (text: string): boolean => septets(text) === null
