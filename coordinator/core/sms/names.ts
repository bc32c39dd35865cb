/** How a short message names a monitor: with its domain and, for staff, its customer. */
import { organizationOf } from '../aggregate-reports/organization.ts'
import { inUnicode } from '../text/international-domains.ts'
import { tidy } from '../text/tidy.ts'
import { septets, toGsm7 } from './gsm7.ts'
import { contractionsOf } from './short-name.ts'

export type Named = { name: string; domain?: string | null | undefined; customer?: string | undefined }

/** A longer name says by itself which monitor is meant. */
const genericLengthMax = 20

const lettersOf = (text: string): string => text.toLowerCase().replace(/[^\p{L}\d]/gu, '')
const wordsOf = (text: string): string => ` ${text.toLowerCase().replace(/[^\p{L}\d]+/gu, ' ')} `
const mentions = (name: string, text: string): boolean => wordsOf(name).includes(wordsOf(text))

/** `acme` for `mx.acme.co.uk`. */
const ownLabelOf = (domain: string): string => inUnicode(organizationOf(domain)).split('.')[0] ?? ''

/** Without its accents it would be another domain, and with them the SMS may take three segments. */
function writtenDomain({ name, domain }: Named): string {
  const readable = inUnicode(domain ?? '')
  return septets(readable) !== null || toGsm7(tidy(name)) === null ? readable : (domain ?? '')
}

/** ` (acme.example)`. Empty if the name has it. */
function domainText(named: Named): string {
  const { name, domain } = named
  return !domain || mentions(name, domain) || mentions(name, inUnicode(domain))
    ? ''
    : ` (${writtenDomain(named)})`
}

/** "Acme mail" needs no `acme.example` to be understood. */
const impliesDomain = ({ name, domain }: Named): boolean =>
  Boolean(domain) && mentions(name, ownLabelOf(domain ?? ''))

/** The domain, where it is only worth spare room. */
export const impliedDomainOf = (named: Named): string => (impliesDomain(named) ? domainText(named) : '')

function piecesOf(named: Named): { customer: string; name: string; domain: string } {
  const { name, customer = '' } = named
  return {
    customer: customer === '' || mentions(name, customer) ? '' : `${tidy(customer)}: `,
    name: tidy(name),
    domain: impliesDomain(named) ? '' : domainText(named),
  }
}

/** `Acme Ltd: Mail (acme.example)` */
export function wholeNameOf(named: Named): string {
  const { customer, name, domain } = piecesOf(named)
  return customer + name + domain
}

/** The whole name, and then those that still tell it from others. Whole pieces go before any letter does. */
export function namesOf(named: Named): string[] {
  const { customer, name, domain } = piecesOf(named)
  const whole = customer + name + domain
  if (domain === '' || name.length > genericLengthMax)
    return [whole, customer + name, ...contractionsOf(customer + name)]
  const words = lettersOf(domain).includes(lettersOf(customer)) ? [] : customer.trim().split(' ')
  const customers = words.map((_, count) => words.slice(0, count).join(' ')).toReversed()
  // Staff can find the customer by its domain.
  const shorter = customers.filter(Boolean).map((start) => `${start}...: ${name}${domain}`)
  return [whole, ...shorter, name + domain, writtenDomain(named)]
}
