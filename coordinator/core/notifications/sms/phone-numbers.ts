/**
 * Parses phone numbers as people write them, and validates stored ones. The numbering plans from
 * libphonenumber become outdated, and in some countries an SMS reaches a landline. So only impossible numbers
 * are rejected, and those that are unlikely to work get a warning.
 */
import {
  type CountryCode,
  getCountries,
  getCountryCallingCode,
  getExampleNumber,
  type PhoneNumber,
  parsePhoneNumberFromString,
} from 'libphonenumber-js/max'
import plans from 'libphonenumber-js/max/metadata'
import examples from 'libphonenumber-js/mobile/examples'

/** Two letters of ISO 3166. */
export type Country = CountryCode
export const countries: readonly Country[] = getCountries()

/** `impossible`: no phone has it. `doubtful`: an SMS may get through. `why` completes "NUMBER …". */
export type PhoneStatus = { status: 'good'; why: null } | { status: 'doubtful' | 'impossible'; why: string }

/**
 * Converts user input to the stored form (E.164). Numbers of `country` may be in national format.
 *
 * @throws Error whose message completes the sentence "FIELD …" and says what to write instead.
 */
export function readPhone(typed: string, country: Country | null = null): string {
  const forms = dialledForms(typed)
  const numbers = forms.flatMap((dialled) => readings(dialled, country))
  const best =
    numbers.find(isMobile) ?? numbers.find((number) => number.isValid()) ?? numbers.find(isConceivable)
  if (best !== undefined) return best.number
  throw new Error(errorText(forms[0] ?? '', country))
}

/** A cache, because evaluating a number takes up to a millisecond and a list shows hundreds. */
const evaluated = new Map<string, PhoneStatus>()
const evaluatedMax = 100_000

/** Evaluates a stored number, in whatever form it was once accepted. */
export function evaluatePhone(stored: string): PhoneStatus {
  const known = evaluated.get(stored)
  if (known !== undefined) return known
  const status = statusOf(stored)
  if (evaluated.size >= evaluatedMax) evaluated.clear()
  evaluated.set(stored, status)
  return status
}

/** Why a stored number is impossible, or null if it may exist. */
export function phoneError(stored: string): string | null {
  const { status, why } = evaluatePhone(stored)
  return status === 'impossible' ? why : null
}

function statusOf(stored: string): PhoneStatus {
  try {
    const number = parse(readPhone(stored), null)
    const unfit = unfitKinds[number?.getType() ?? '']
    if (unfit !== undefined)
      return {
        status: 'doubtful',
        why: `is ${unfit}, which most gateways cannot send SMS to: use a mobile number`,
      }
    if (number?.isValid()) return { status: 'good', why: null }
    return { status: 'doubtful', why: 'is not in a known number range: check the digits' }
  } catch (error) {
    return { status: 'impossible', why: error instanceof Error ? error.message : String(error) }
  }
}

const unfitKinds: Partial<Record<string, string>> = {
  FIXED_LINE: 'a landline',
  TOLL_FREE: 'a toll-free number',
  PREMIUM_RATE: 'a premium-rate number',
  SHARED_COST: 'a shared-cost number',
  UAN: "a company's switchboard",
  VOICEMAIL: 'a voice mailbox',
}

const parse = (text: string, country: Country | null): PhoneNumber | undefined =>
  parsePhoneNumberFromString(text, {
    extract: false,
    ...(country === null ? {} : { defaultCountry: country }),
  })

export const countryOfPhone = (stored: string): Country | null => parse(stored, null)?.country ?? null

const isMobile = (number: PhoneNumber): boolean => /MOBILE/.test(number.getType() ?? '')

export function mobileNumber(text: string, country: Country | null = null): string | undefined {
  const number = parse(text, country)
  return number !== undefined && isMobile(number) ? number.number : undefined
}

/**
 * The digits, after a plus if there is one. A `(0)` may belong to the number, as in Italy, or be for callers
 * within the country only, so the form with it comes first, then the one without.
 */
function dialledForms(typed: string): string[] {
  const plain = typed
    .normalize('NFKC')
    // Arabic and Persian digits: the last four bits are the value.
    .replace(/[\u0660-\u0669\u06f0-\u06f9]/g, (digit) => String(digit.charCodeAt(0) & 15))
    .replace(/[\s\p{Cf}]/gu, '')
    // A spreadsheet marks text with an apostrophe.
    .replace(/^["']+|["'.,;]+$/g, '')
    .replace(/^(?:tel|sms|callto):([^;?]*)(?:[;?][a-z-]+=.*)?$/i, '$1')
  const digits = (text: string) => text.replace(/[\p{Pd}\u2212()./·]/gu, '').replace(/^\++(00)?/, '+')
  const dialled = digits(plain)
  if (/^\+?\d+$/.test(dialled)) return [...new Set([dialled, digits(plain.replace('(0)', ''))])]
  if (/^\d+(,\d+)?E\+?\d+$/i.test(dialled))
    throw new Error('was shortened by a spreadsheet: format its column as text')
  const foreign = /\d/.test(dialled) ? /[^\d+]/u.exec(dialled)?.[0] : undefined
  const why = foreign === undefined ? 'is not a phone number' : `contains ${JSON.stringify(foreign)}`
  throw new Error(`${why}: write one number with + and the country code, like ${exampleOf('AU')}`)
}

/** Treats 0061… as +61… everywhere, regardless of the country's own international prefix. */
const fromAbroad = (dialled: string): string => dialled.replace(/^00(?=[1-9])/, '+')

function readings(dialled: string, country: Country | null): PhoneNumber[] {
  const texts = new Set([fromAbroad(dialled)])
  if (country !== null) {
    texts.add(dialled)
    // Without a plus, 49151… may be a mobile phone in Germany or a landline in a German village.
    if (dialled.startsWith(getCountryCallingCode(country))) texts.add(`+${dialled}`)
  }
  return [...texts].flatMap((text) => {
    const number = parse(text, country)
    // The parser drops a 0 after the country code. Reject it: the user cannot have tried this number from
    // abroad.
    return number === undefined || (text.startsWith('+') && text !== number.number) ? [] : [number]
  })
}

/** The number is not in the plan as known here, but may be in a newer one. */
function isConceivable(number: PhoneNumber): boolean {
  const usual = exampleLike(number)
  return (
    number.isPossible() &&
    missingDigits(number) === 0 &&
    (usual === undefined || usual.length === number.number.length)
  )
}

/**
 * How many digits are missing (negative: too many), compared with mobile numbers that have the same prefix. 0
 * if there are none.
 */
function missingDigits({ number }: PhoneNumber): number {
  for (const count of [1, 2, 3]) {
    if (mobileNumber(number + '0'.repeat(count)) !== undefined) return count
    if (mobileNumber(number.slice(0, -count)) !== undefined) return -count
  }
  return 0
}

/** Why the number is invalid, with the number that was probably meant or else an example. */
function errorText(dialled: string, country: Country | null): string {
  const written = fromAbroad(dialled)
  const isAbroad = written.startsWith('+')
  const number = parse(written, country)
  const guess = likelyNumber(dialled, country)
  const example = (number && exampleLike(number)) ?? exampleOf(country ?? 'AU')
  const advice = guess === undefined ? `it should look like ${example}` : `did you mean ${guess}?`
  if (!isAbroad && country === null) return `must begin with + and the country code: ${advice}`
  if (number === undefined)
    return `${isAbroad ? 'has no valid country code' : 'is not a phone number'}: ${advice}`
  if (isAbroad && number.number !== written) return `includes a prefix for domestic calls only: ${advice}`
  const missing = missingDigits(number) || example.length - number.number.length
  return `has too ${missing < 0 ? 'many' : 'few'} digits: ${advice}`
}

/** The number that was probably meant, if the input differs from it by a common typo. */
function likelyNumber(dialled: string, country: Country | null): string | undefined {
  const written = fromAbroad(dialled)
  const known = written.startsWith('+') ? parse(written, null) : undefined
  if (known?.isValid()) return known.number
  const digits = written.replace('+', '')
  const typos = [
    digits.replace(/^0+/, ''),
    // The international prefixes of Australia and North America.
    dialled.replace(/^0?011/, ''),
    // The country code twice.
    digits.replace(/^(\d{1,3})\1/, '$1'),
    // Mobile numbers of Mexico had a 1 there until 2019.
    digits.replace(/^521/, '52'),
  ].map((text) => mobileNumber(`+${text.replace('+', '')}`))
  const national = country === null ? undefined : mobileNumber(digits, country)
  return [...typos, national].find((number) => number !== undefined) ?? undoubled(digits)
}

/** Removes a digit that was typed twice, if only one such correction gives a mobile number. */
function undoubled(digits: string): string | undefined {
  const pairs = [...digits.matchAll(/(\d)\1+/g)].filter(([run]) => run.length === 2)
  const numbers = pairs.map(({ index }) =>
    mobileNumber(`+${digits.slice(0, index)}${digits.slice(index + 1)}`),
  )
  const [number, ...others] = numbers.filter((found) => found !== undefined)
  return others.length === 0 ? number : undefined
}

const exampleOf = (country: Country): string => getExampleNumber(country, examples)?.number ?? '+61412345678'

/** An example from the country with that code, or from the largest of those that share it. */
function exampleLike({ countryCallingCode }: PhoneNumber): string | undefined {
  const country = plans.country_calling_codes[countryCallingCode]?.[0]
  return country === undefined ? undefined : exampleOf(country)
}
