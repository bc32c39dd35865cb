/** SPF of one message (RFC 7208). */
import { spf } from 'mailauth/lib/spf/index.js'
import type { ProblemCode } from '../../../common/deliverability/problems.ts'
import type { MailauthResolver } from '../../../common/dns/mailauth-resolver.ts'
import { domainOf } from '../../../common/mail/headers.ts'
import type { Origin } from './origin.ts'
import { absent, bad, becauseOfNullSender, good, unknown, type Verdict } from './result.ts'

/** `domain`: the domain that SPF applies to, or null if unknown. */
export type SpfOutcome = { verdict: Verdict; domain: string | null }

export async function checkSpf(origin: Origin, resolve: MailauthResolver): Promise<SpfOutcome> {
  const { client, envelopeFrom, helo } = origin
  const domain = envelopeFrom === null ? null : envelopeFrom === '' ? helo : domainOf(envelopeFrom)
  if (typeof client === 'string') return { verdict: unknown(client), domain }
  if (envelopeFrom === null || domain === null) {
    const detail = `The return mailbox's provider did not record the sender that ${client.address} gave.`
    return { verdict: unknown(detail), domain }
  }
  const verdict = await evaluate(
    { ip: client.address, sender: envelopeFrom, helo: helo ?? '' },
    domain,
    resolve,
  )
  if (envelopeFrom !== '' || verdict.status === 'unknown') return { verdict, domain }
  const detail = `SPF therefore applies to the HELO name. ${verdict.detail}`
  const viaHelo = becauseOfNullSender(detail)
  return { verdict: verdict.status === 'good' ? good(viaHelo.detail) : viaHelo, domain }
}

async function evaluate(
  identity: { ip: string; sender: string; helo: string },
  domain: string,
  resolve: MailauthResolver,
): Promise<Verdict> {
  const { ip } = identity
  // SPF ignores some failures, such as those of `ptr`, and goes on to `-all`.
  let hasFailed = false
  const resolver: MailauthResolver = (name, type) =>
    resolve(name, type).catch((error: NodeJS.ErrnoException) => {
      hasFailed ||= error.code !== 'ENOTFOUND' && error.code !== 'ENODATA'
      throw error
    })
  const { result, comment = '' } = (await spf({ ...identity, resolver, strict: true, mta: 'probe' })).status
  if (result === 'pass') return good(`The SPF record of ${domain} allows ${ip}.`)
  if (result === 'temperror' || hasFailed)
    return unknown(`A DNS look-up failed while ${ip} was checked against the SPF record of ${domain}.`)
  if (result === 'none') return absent('spf_missing', `${domain} has no SPF record that could allow ${ip}.`)
  if (result !== 'permerror')
    return bad('spf_fails', `The SPF record of ${domain} does not allow ${ip}: the result is ${result}.`)
  const [code, why] = permanentError(comment.replace(/^.*? during lookup of \S+?: /, ''))
  return bad(code, `SPF of ${domain} gives a permanent error for ${ip}: ${why}.`)
}

/** mailauth distinguishes the causes only by error text, which is one reason why its version is pinned. */
function permanentError(text: string): [ProblemCode, string] {
  const duplicated = /^multiple SPF records found for (\S+)/.exec(text)?.[1]
  if (duplicated !== undefined) return ['spf_duplicate', `${duplicated} has more than one SPF record`]
  if (text === 'Too many DNS requests') return ['spf_too_many_lookups', 'it needs more than 10 DNS look-ups']
  if (text === 'Too many void DNS results')
    return ['spf_void_lookups', 'more than 2 of its look-ups find nothing']
  return ['spf_invalid', `the record is not valid (${text.slice(0, 200)})`]
}
