/** Reads the options that tell the deliverability checks what DNS cannot: selectors, addresses and lists. */

import { isIP } from 'node:net'
import { blocklistOf, splitAccessKey, zoneError } from '../../common/deliverability/blocklists.ts'
import { patternError } from '../../common/deliverability/code-patterns.ts'
import { domainCheckLimits as limits } from '../../common/deliverability/limits.ts'
import { isHostName } from '../../common/smtp/mx.ts'
import type { Blocklist, SendingAddress } from '../../common/wire/deliverability.ts'
import { UsageError } from './usage.ts'

export type DomainOptions = {
  /** `domain` defaults to the target domain. */
  selectors: { selector: string; domain: string | undefined }[]
  addresses: SendingAddress[]
  blocklists: Blocklist[]
  servicesOnly: boolean
}

export const domainOptions = {
  dkim: { type: 'string', multiple: true },
  ip: { type: 'string', multiple: true },
  blocklist: { type: 'string', multiple: true },
  'services-only': { type: 'boolean' },
} as const

type Values = Record<string, string | boolean | (string | boolean)[] | undefined>

/** Returns undefined if none of these options is given. */
export function parseDomainOptions(values: Values): DomainOptions | undefined {
  const given = Object.keys(domainOptions).filter((name) => values[name] !== undefined)
  if (given.length === 0) return undefined
  const servicesOnly = given.includes('services-only')
  if (servicesOnly && given.length > 1)
    throw new UsageError(`--services-only leaves out the checks that --${given[0]} is for.`)
  const selectors = itemsOf(values, 'dkim', limits.selectors).map(selectorOf)
  const addresses = itemsOf(values, 'ip', limits.addresses).map(addressOf)
  const blocklists = itemsOf(values, 'blocklist', limits.blocklists).map(listOf)
  if (given.includes('ip') !== given.includes('blocklist'))
    throw new UsageError(
      'Give --ip and --blocklist together: the address that sends mail, and the list to ask.',
    )
  return { selectors, addresses, blocklists, servicesOnly }
}

/** An option may be repeated, and may hold several values separated by commas. */
function itemsOf(values: Values, name: string, max: number): string[] {
  // An option without a value is parsed as true, or takes the next option as its value.
  const texts = [values[name] ?? []].flat().map((value) => (typeof value === 'string' ? value : ''))
  const items = texts.flatMap((text) => text.split(',')).map((item) => item.trim().toLowerCase())
  if (items.some((item) => item === '' || item.startsWith('--')))
    throw new UsageError(`--${name} needs a value.`)
  if (items.length > max) throw new UsageError(`--${name} takes at most ${max} values.`)
  return items.map((item) => item.replace(/\.$/, ''))
}

function selectorOf(text: string): DomainOptions['selectors'][number] {
  const [, selector = '', domain] = /^(.*?)(?:\._domainkey(?:\.(.+))?)?$/s.exec(text) ?? []
  if (isHostName(text) && selector !== '') return { selector, domain }
  throw new UsageError('--dkim must be a selector such as s1, or a name such as s1._domainkey.example.com.')
}

function addressOf(address: string): SendingAddress {
  if (isIP(address) !== 0 && !address.includes('%')) return { address, shared: false }
  throw new UsageError('--ip must be an IPv4 or IPv6 address.')
}

function listOf(given: string): Blocklist {
  const [text = '', codes] = given.split(/=(.*)/)
  const codesError = codes === undefined ? undefined : patternError(codes)
  if (codesError !== undefined) throw new UsageError(`The codes given with --blocklist ${codesError}.`)
  if (!isHostName(text)) throw new UsageError('--blocklist must be a DNS zone, like zen.spamhaus.org.')
  // A zone may begin with an access key, which must not be printed.
  const setting = splitAccessKey({ zone: text, ...(codes !== undefined && { codes }) })
  const error = zoneError(setting.zone)
  if (error !== undefined) throw new UsageError(`The zone given with --blocklist ${error}.`)
  return blocklistOf(setting)
}
