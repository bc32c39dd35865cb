/** Reads a phone number from a table. A spreadsheet that stores it as a number has dropped its + or its 0. */
import { getCountryCallingCode } from 'libphonenumber-js/max'
import {
  type Country,
  evaluatePhone,
  mobileNumber,
  readPhone,
} from '../../../core/notifications/sms/phone-numbers.ts'

export type PhoneCell = { address: string; warning: string | null }

/** Warns if the number had to be guessed, or is unlikely to get an SMS. Throws as `readPhone` does. */
export function readPhoneCell(cell: string, country: Country | null): PhoneCell {
  const foreign = country === null ? undefined : foreignReading(cell, country)
  if (foreign === undefined) return checked(readPhone(cell, country))
  const domestic = mobileNumber(cell, country)
  const address = domestic ?? foreign
  const why =
    domestic === undefined
      ? `because it is not a mobile number in ${country}`
      : `but could also be ${foreign}`
  return { address, warning: `"${cell}" is read as ${address}, ${why}. If that is wrong, write it with +.` }
}

/** The mobile number in another country that the cell is if it has lost a +. */
function foreignReading(cell: string, country: Country): string | undefined {
  if (!/^[1-9][\d ]*$/.test(cell)) return undefined
  const number = mobileNumber(`+${cell}`)
  const isWhole = number === `+${cell.replaceAll(' ', '')}`
  return isWhole && !number.startsWith(`+${getCountryCallingCode(country)}`) ? number : undefined
}

function checked(address: string): PhoneCell {
  const { why } = evaluatePhone(address)
  return { address, warning: why === null ? null : `${address} ${why}.` }
}
