/** How many messages the large mail providers let one account send and receive. */
import { isWithin } from '../../../../common/domains.ts'

export type Direction = 'sent' | 'received'

export type Quota = {
  direction: Direction
  per_day: number
  /** The limit in the provider's own terms, as a sentence without its full stop. */
  rule: string
  /** It applies to some accounts only, and we cannot tell which. */
  is_uncertain?: true
}

const tenantDomain = 'onmicrosoft.com'
const freeGmail = ['gmail.com', 'googlemail.com']
const google = ['google.com', ...freeGmail]
/** The domains of its MX, IMAP, POP3 and submission hosts. Outlook.com shares some of them. */
const microsoft = ['outlook.com', 'office365.com', 'office.com', 'office365.us', 'mx.microsoft', tenantDomain]
/** Outlook.com has personal accounts, which belong to no organization. */
const personalDomains = ['outlook.com', 'hotmail.com', 'live.com', 'msn.com']
const personalHosts = ['olc.protection.outlook.com', 'smtp-mail.outlook.com']

/** A name in one of these domains shows that an account has a known limit. */
export const providerDomains: readonly string[] = [...google, ...microsoft]

const googleReceives: Quota = {
  direction: 'received',
  per_day: 60 * 24 * 60,
  rule: 'Google lets an account receive 60 messages a minute',
}
const ofFreeGmail: Quota[] = [
  { direction: 'sent', per_day: 500, rule: 'Google lets a free Gmail account send 500 messages a day' },
  googleReceives,
]
const ofWorkspace: Quota[] = [
  {
    direction: 'sent',
    per_day: 2000,
    rule: 'Google lets an account send 2,000 messages a day (500 if it is new)',
  },
  {
    direction: 'sent',
    per_day: 500,
    rule: 'Google lets a new or trial account send 500 messages a day (later 2,000)',
    is_uncertain: true,
  },
  googleReceives,
]
/** Neither counts toward what the account sends itself. */
const ofWorkspaceForwards: Quota[] = [
  { direction: 'sent', per_day: 10_000, rule: 'Google lets an account forward 10,000 messages a day' },
  googleReceives,
]
const ofGoogleRelay: Quota[] = [
  { direction: 'sent', per_day: 10_000, rule: "Google's SMTP relay takes 10,000 messages a day from a user" },
  googleReceives,
]
const ofMicrosoft365: Quota[] = [
  { direction: 'sent', per_day: 10_000, rule: 'Microsoft 365 lets a mailbox send 10,000 messages a day' },
  {
    direction: 'received',
    per_day: 3600 * 24,
    rule: 'Microsoft 365 lets a mailbox receive 3,600 messages an hour',
  },
]
const ofTrialTenant: Quota = {
  direction: 'sent',
  per_day: 5000,
  rule: 'Microsoft lets an organization on trial send to 5,000 outside recipients a day',
  is_uncertain: true,
}
/** For all mailboxes of an organization together. */
export const tenantQuotas: readonly Quota[] = [
  {
    direction: 'sent',
    per_day: 10_000,
    rule:
      'Microsoft lets an organization with one license send to 10,000 outside recipients a day ' +
      '(14,259 with 25 licenses)',
    is_uncertain: true,
  },
  ofTrialTenant,
]
const ofTenantDomain: Quota = {
  direction: 'sent',
  per_day: 100,
  rule: `Microsoft lets an organization send to 100 outside recipients a day from ${tenantDomain} addresses`,
}

/** `hosts`: the servers that are known to handle its mail. `forwards`: it only passes messages on. */
export type Account = { address: string; hosts: readonly string[]; forwards?: boolean }

const domainOf = (address: string): string => address.slice(address.lastIndexOf('@') + 1).toLowerCase()

const isAt = ({ address, hosts }: Account, domains: readonly string[]): boolean =>
  [domainOf(address), ...hosts].some((name) => isWithin(name.toLowerCase().replace(/\.$/, ''), domains))

export const isAtGoogle = (account: Account): boolean => isAt(account, google)
export const isAtMicrosoft = (account: Account): boolean => isAt(account, microsoft)

/** The domain stands in for the Microsoft 365 organization, which we cannot see. */
export function tenantOf(account: Account): string | undefined {
  const domain = domainOf(account.address)
  const isPersonal = personalDomains.includes(domain) || isAt(account, personalHosts)
  return isAtMicrosoft(account) && !isPersonal ? domain : undefined
}

/** In the order in which to report them. Empty if the provider is not known. */
export function quotasOf(account: Account): Quota[] {
  const domain = domainOf(account.address)
  if (isWithin(domain, [tenantDomain])) return [ofTenantDomain, ...ofMicrosoft365]
  if (freeGmail.includes(domain)) return ofFreeGmail
  if (isAtGoogle(account) && account.forwards) return ofWorkspaceForwards
  if (isAt(account, ['smtp-relay.gmail.com'])) return ofGoogleRelay
  if (isAtGoogle(account)) return ofWorkspace
  if (tenantOf(account) !== undefined) return [...ofMicrosoft365, ofTrialTenant]
  return isAtMicrosoft(account) ? ofMicrosoft365 : []
}

/** Addresses with the same key share a quota. Must match `accountKey` in store/monitors/volumes.ts. */
export function accountKey(address: string): string {
  const domain = domainOf(address)
  return isWithin(domain, [tenantDomain]) ? domain : address.toLowerCase().replace(/\+[^@]*@/, '@')
}

/** Below this volume, only an address in a provider's own domain can exceed a limit. */
export const lowestHiddenQuota = 500
