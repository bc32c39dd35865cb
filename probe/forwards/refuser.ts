/** Which server has refused a forward, as far as its bounce shows. Pure. */
import { isIP } from 'node:net'
import { domainOf } from '../../common/mail/headers.ts'
import { scopeOf } from '../../common/smtp/address-policy.ts'
import type { ResultDetail } from '../../common/wire/results.ts'
import type { MailboxServers } from './mailbox-servers.ts'

/** `provider`: another server in the mailbox's domains, which the customer may be using too. */
export type Refuser = 'mailbox' | 'provider' | 'other' | 'unknown'

/** How Postfix and Exim, Sendmail, and qmail name the server in their text. */
const namedInText = [
  /\bhost\s+([\w.-]+)\s*\[[\da-f.:]+\]/i,
  /\bwhile talking to ([\w.-]+)/i,
  /\b(\d+\.\d+\.\d+\.\d+) (?:does not like recipient|failed after I sent|but sender was rejected)/,
]

export const quotesResponse = (diagnostic: string): boolean => /\b[45]\d\d([ :-]|$)/.test(diagnostic)

/** `text`: the bounce's own words and fields, without the message that it returns. */
export function refuserOf(
  { dsn_host, dsn_words = '' }: ResultDetail,
  text: string,
  mailbox: MailboxServers,
): Refuser {
  const remote = dsn_host ?? namedInText.flatMap((pattern) => pattern.exec(text)?.[1] ?? [])[0]
  const reporter = placeOf(/^reporting-mta:[^;\n]*;(.*)/im.exec(text)?.[1], mailbox)
  // Many servers quote a response without saying whose it is.
  const isOwnError = /^diagnostic-code: *x-/im.test(text) && !quotesResponse(dsn_words)
  const refuser = remote === undefined && isOwnError ? reporter : placeOf(remote, mailbox)
  if (refuser === 'mailbox') return refuser
  // Once the mailbox's MX has taken the message, the servers behind it are the mailbox's too.
  return reporter === 'mailbox' || reporter === 'provider' ? 'provider' : refuser
}

function placeOf(field: string | undefined, { address, host, exchangers }: MailboxServers): Refuser {
  const name = /[\w.:-]*\w/.exec(field ?? '')?.[0].toLowerCase()
  if (name === undefined || exchangers.length === 0) return 'unknown'
  if (exchangers.includes(name)) return 'mailbox'
  // Large providers give each client other addresses. A private one is in the reporting server's network.
  if (isIP(name) !== 0) return scopeOf(name) === 'internet' ? 'unknown' : 'other'
  const names = [domainOf(address), host.toLowerCase(), ...exchangers]
  return names.some((one) => registeredPart(one) === registeredPart(name)) ? 'provider' : 'other'
}

/** An estimate. If it is too short, a bounce is only left without blame. */
const registeredPart = (name: string): string =>
  /[^.]+\.(?:(?:com?|net|org|ac|ne|or)\.[a-z]{2}|[^.]+)$/.exec(name)?.[0] ?? name
