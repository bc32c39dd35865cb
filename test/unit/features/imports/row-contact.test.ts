/** A spreadsheet drops the + or 0 from a phone number that it stores as a number. */
import { expect, test } from 'vitest'
import type { Country } from '../../../../coordinator/core/notifications/sms/phone-numbers.ts'
import { usableContact } from '../../../../coordinator/features/imports/manage/row-contact.ts'

test.each<[string, Country, string, RegExp | null]>([
  ['15112345678', 'DE', '+4915112345678', null],
  ['4915112345678', 'DE', '+4915112345678', null],
  ['412345678', 'AU', '+61412345678', null],
  ['+436641234567', 'DE', '+436641234567', null],
  ['00436641234567', 'DE', '+436641234567', null],
  ['0176 02345678', 'DE', '+4917602345678', null],
  ['436641234567', 'DE', '+436641234567', /read as \+436641234567, because it is not a mobile number in DE/],
  ['41791234567', 'DE', '+41791234567', /read as \+41791234567/],
  ['43 664 1234567', 'DE', '+436641234567', /read as \+436641234567/],
  ['61491570156', 'DE', '+61491570156', /read as \+61491570156/],
  ['17602345678', 'DE', '+4917602345678', /read as \+4917602345678.*could also be \+17602345678/],
  ['030 123456', 'DE', '+4930123456', /\+4930123456 is a landline/],
  ['30123456', 'DE', '+4930123456', /\+4930123456 is a landline/],
])('%s in %s is %s', (address, country, expected, warning) => {
  const { contact, warnings } = usableContact(
    { customer: { name: 'A' }, monitors: [], contact: { name: 'Ann', methods: [{ kind: 'sms', address }] } },
    { country, hasSms: true },
  )
  expect(contact?.methods).toEqual([{ kind: 'sms', address: expected }])
  expect(warnings).toEqual(warning === null ? [] : [expect.stringMatching(warning)])
})
