/** How a short message names a monitor: with its domain and, for staff, its customer. */
import { organizationOf } from '../../domains/organization.ts'
import { inUnicode } from '../../text/international-domains.ts'
import { tidy } from '../../text/tidy.ts'
import { septets, toGsm7 } from './gsm7.ts'
import { contractionsOf } from './short-name.ts'

export type Named = { name: string; domain?: string | null | undefined; customer?: string | undefined }

/** A longer name says by itself which monitor is meant. */
const genericLengthMax = 25

const lettersOf = (text: string): string => text.toLowerCase().replace(/[^\p{L}\d]/gu, '')
const wordsOf = (text: string): string => ` ${text.toLowerCase().replace(/[^\p{L}\d]+/gu, ' ')} `
export const mentions = (name: string, text: string): boolean => wordsOf(name).includes(wordsOf(text))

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

/** "Acme mail" needs no `acme.example` to be understood, but "Mail" does not suggest `mail.example`. */
function impliesDomain({ name, domain }: Named): boolean {
  const label = ownLabelOf(domain ?? '')
  return !/^(e?-?mail|\d*)$/.test(label) && mentions(name, label)
}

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
  const customers = customersOf(customer, name + domain)
  const shortest = customers.at(-1) ?? ''
  const isGeneric = domain !== '' && name.length <= genericLengthMax
  const rests = isGeneric ? [writtenDomain(named)] : [name, ...contractionsOf(name)]
  return [...customers.map((one) => one + name + domain), ...rests.map((rest) => shortest + rest)]
}

/** With fewer and fewer words. The first goes only if `rest` spells it, as that may be a provider's host. */
function customersOf(customer: string, rest: string): string[] {
  const words = customer.trim().split(' ')
  const starts = words.map((_, count) => `${words.slice(0, count).join(' ')}...: `).slice(1)
  const isSpelled = lettersOf(rest).includes(lettersOf(words[0] ?? ''))
  return [customer, ...starts.toReversed(), ...(isSpelled ? [''] : [])]
}
