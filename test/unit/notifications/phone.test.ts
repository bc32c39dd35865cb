import { getExampleNumber } from 'libphonenumber-js/max'
import examples from 'libphonenumber-js/mobile/examples'
import { describe, expect, test } from 'vitest'
import {
  type Country,
  countries,
  evaluatePhone,
  readPhone,
} from '../../../coordinator/core/notifications/sms/phone-numbers.ts'

describe('a number is normalised, however it is written', () => {
  test.each([
    ['as it is stored', '+61412345678'],
    ['with blanks', ' +61 412 345 678 '],
    ['with non-breaking and narrow blanks', '+61\u00a0412\u202f345\u2009678'],
    ['with dashes of all lengths', '+61-412–345−678'],
    ['with dots', '+61.412.345.678'],
    ['with brackets', '(+61) 412 345 678'],
    ['with the 0 of callers within the country in brackets', '+61 (0)412 345 678'],
    ['with the same and blanks', '+61 ( 0 ) 412 345 678'],
    ['with 00 for the plus', '0061 412 345 678'],
    ['with both', '+0061412345678'],
    ['in full-width digits', '＋６１ ４１２ ３４５ ６７８'],
    ['in Arabic digits', '+٦١ ٤١٢ ٣٤٥ ٦٧٨'],
    ['in Persian digits', '+۶۱ ۴۱۲ ۳۴۵ ۶۷۸'],
    ['as a link', 'tel:+61-412-345-678'],
    ['as a link with parameters', 'tel:+61-412-345-678;ext=5'],
    ['between the marks of direction that address books add', '\u202a+61 412 345 678\u202c'],
    ['as a spreadsheet marks text', "'+61412345678"],
    ['in quotes', '"+61412345678"'],
    ['with the line end of a table', '+61412345678\r\n'],
  ])('%s', (_, typed) => {
    expect(readPhone(typed)).toBe('+61412345678')
  })

  test.each<[string, Country, string]>([
    ['0412 345 678', 'AU', '+61412345678'],
    ['(04) 1234 5678', 'AU', '+61412345678'],
    ['412345678', 'AU', '+61412345678'],
    ['61412345678', 'AU', '+61412345678'],
    ['٠٤١٢ ٣٤٥ ٦٧٨', 'AU', '+61412345678'],
    ['0011 44 7911 123456', 'AU', '+447911123456'],
    ['0044 7911 123456', 'AU', '+447911123456'],
    ['+44 7911 123456', 'AU', '+447911123456'],
    ['(202) 555-0123', 'US', '+12025550123'],
    ['011 44 7911 123456', 'US', '+447911123456'],
    ['0151/12345678', 'DE', '+4915112345678'],
    ['4915112345678', 'DE', '+4915112345678'],
    ['8 (912) 345-67-89', 'RU', '+79123456789'],
    ['312 345 6789', 'IT', '+393123456789'],
    ['06 12 34 56 78', 'FR', '+33612345678'],
  ])('%s, as dialled in %s', (typed, country, stored) => {
    expect(readPhone(typed, country)).toBe(stored)
  })

  test('in every country, dialled domestically and from abroad', () => {
    for (const country of countries) {
      const number = getExampleNumber(country, examples)
      if (number === undefined) throw new Error(`${country} has no mobile number`)
      const { number: stored, nationalNumber, countryCallingCode: code } = number
      const digits = stored.slice(1)
      for (const typed of [
        stored,
        number.formatInternational(),
        `00${digits}`,
        `+${code} (0)${nationalNumber}`,
      ])
        expect(readPhone(typed), typed).toBe(stored)
      for (const typed of [stored, number.formatNational(), digits, `00${digits}`, nationalNumber])
        expect(readPhone(typed, country), `${typed} in ${country}`).toBe(stored)
    }
  })

  test('a 0 that belongs to the number is kept, even in brackets', () => {
    expect(readPhone('+39 (0)6 12345678')).toBe('+390612345678')
    expect(readPhone('+39 (0)312 345 6789')).toBe('+393123456789')
    expect(readPhone('+225 0123456789')).toBe('+2250123456789')
  })
})

describe('an impossible number is refused with a helpful message', () => {
  test.each<[string, string, Country | null, string]>([
    [
      'the 0 of callers within the country',
      '+610412345678',
      null,
      'a prefix for domestic calls only: did you mean +61412345678?',
    ],
    ['the same after 00', '0061 0412 345 678', null, 'did you mean +61412345678?'],
    ['a digit too few', '+6141234567', null, 'has too few digits: it should look like +61412345678'],
    ['a digit too many', '+614123456789', null, 'has too many digits: it should look like +61412345678'],
    [
      'a digit that was typed twice',
      '+614412345678',
      null,
      'has too many digits: did you mean +61412345678?',
    ],
    ['the country code twice', '+61 61 412 345 678', null, 'did you mean +61412345678?'],
    ['the 1 that mobile phones of Mexico had', '+52 1 55 1234 5678', null, 'did you mean +525512345678?'],
    ['no plus', '61412345678', null, 'must begin with + and the country code: did you mean +61412345678?'],
    ['the way out of Australia', '0011 61 412 345 678', null, 'did you mean +61412345678?'],
    [
      'a national number of nobody knows where',
      '0412 345 678',
      null,
      'must begin with + and the country code: it should look like +',
    ],
    [
      'a plus before a national number',
      '+0412 345 678',
      'AU',
      'has no valid country code: did you mean +61412345678?',
    ],
    [
      'a national number that lacks a digit',
      '0412 345 67',
      'AU',
      'has too few digits: it should look like +61412345678',
    ],
    ['a country code that nobody has', '+999 123 456', null, 'has no valid country code'],
    ['a letter for a digit', '+6l412345678', null, 'contains "l"'],
    ['two numbers', '+61412345678, +61412345679', null, 'contains ",": write one number'],
    ['what a spreadsheet leaves', '6.1412E+10', null, 'was shortened by a spreadsheet'],
    ['words', 'ask Ann', null, 'is not a phone number'],
    ['nothing', ' ', null, 'is not a phone number'],
  ])('%s', (_, typed, country, message) => {
    expect(() => readPhone(typed, country)).toThrow(message)
  })
})

describe('a stored number is classified as it is', () => {
  test.each([
    ['+61412345678', 'good', null],
    ['+12025550123', 'good', null],
    ['+881631412345', 'good', null],
    ['+61293744000', 'doubtful', 'is a landline'],
    ['+61912345678', 'doubtful', 'not in a known number range'],
    ['+610412345678', 'impossible', 'did you mean +61412345678?'],
    ['+6141234567', 'impossible', 'has too few digits'],
  ])('%s is %s', (stored, status, why) => {
    expect(evaluatePhone(stored)).toEqual({
      status,
      why: why === null ? null : expect.stringContaining(why),
    })
  })

  test('a doubtful number is still accepted', () => {
    for (const number of ['+61293744000', '+61912345678']) expect(readPhone(number)).toBe(number)
  })
})

test('a link with a second number is refused', () => {
  expect(() => readPhone('tel:+61412345678; +61412345679')).toThrow('write one number')
})
