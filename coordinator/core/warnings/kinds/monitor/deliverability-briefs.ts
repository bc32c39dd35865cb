/** The short form of each deliverability problem that can open a warning: what is wrong, and its effect. */
import type { ProblemCode, problems } from '../../../../../common/deliverability/problems.ts'
import { type Brief, notesOf } from '../../../notifications/brief.ts'

type WarnedCode = {
  [Code in ProblemCode]: (typeof problems)[Code]['severity'] extends 'advice' ? never : Code
}[ProblemCode]

const noneIn = 'No mail can come in'
const someIn = 'Some senders cannot deliver'
const out = 'Outgoing mail may be rejected'

const briefs: Record<WarnedCode, readonly [what: string, effect?: string]> = {
  lookup_failing: ['a DNS lookup keeps failing', 'Mail may be deferred'],
  handshake_failing: ['TLS handshake with an MX fails', someIn],
  dnssec_broken: ['DNSSEC is broken', someIn],
  mx_missing: ['no MX record', 'Incoming mail may bounce'],
  mx_null: ['null MX record', noneIn],
  mx_unresolvable: ['an MX host has no address'],
  mx_all_unresolvable: ['no MX host has an address', noneIn],
  mx_lookup_failing: ['the MX lookup fails', noneIn],
  spf_missing: ['no SPF record', out],
  spf_duplicate: ['more than one SPF record', out],
  spf_invalid: ['SPF record is invalid', out],
  spf_too_many_lookups: ['SPF needs too many lookups', out],
  spf_void_lookups: ['SPF names hosts that are gone', out],
  spf_broken_term: ['SPF record has a broken term', out],
  spf_allows_all: ['SPF allows any sender'],
  spf_fails: ['mail fails SPF', out],
  dkim_unsigned: ['mail has no DKIM signature', out],
  dkim_key_missing: ['DKIM key is missing in DNS', out],
  dkim_bad_signature: ['DKIM signature is wrong', out],
  dkim_body_changed: ['mail changed after DKIM signing', out],
  dkim_weak: ['DKIM signature is too weak', out],
  dmarc_missing: ['no DMARC record', 'Bulk mail may be rejected'],
  dmarc_invalid: ['DMARC record is invalid', 'Bulk mail may be rejected'],
  dmarc_fails: ['mail fails DMARC', 'Bulk mail may be rejected'],
  dmarc_fails_enforced: ['mail fails its own DMARC policy', 'It is rejected or filed as spam'],
  mta_sts_invalid: ['MTA-STS policy is invalid'],
  mta_sts_unreachable: ['MTA-STS policy is unreachable'],
  mta_sts_mx_missing: ['MTA-STS policy lacks an MX', someIn],
  mta_sts_tls: ['TLS of an MX fails MTA-STS', someIn],
  dane_mismatch: ['certificate does not match TLSA', someIn],
  dane_certificate: ['certificate is invalid for DANE', someIn],
  dane_no_tls: ['an MX with TLSA offers no TLS', someIn],
  dane_bogus: ['TLSA answer fails DNSSEC', someIn],
  dane_lookup_failing: ['the TLSA lookup fails', someIn],
  listed: ['server is on a blocklist', out],
  reverse_dns_missing: ['server has no reverse DNS', out],
  reverse_dns_mismatch: ['reverse DNS does not match', out],
  tls_missing: ['mail is sent without TLS', out],
}

/** `title` is the kind's, for the code of a newer probe. */
export function problemBrief(title: string, facts: { key: string; code: string; detail: string }): Brief {
  const { key, code, detail } = facts
  if (!Object.hasOwn(briefs, code)) return { forms: [`${title} check fails`], notes: notesOf(detail) }
  const [what, effect] = briefs[code as WarnedCode]
  if (code === 'lookup_failing') return { forms: [`${title}: ${what}`], notes: notesOf(effect, detail) }
  if (code !== 'listed') return { forms: [what], notes: notesOf(effect, detail) }
  const [address, ...list] = key.split(' ')
  return { forms: [`${address} is on the blocklist ${list.join(' ')}`, what], notes: notesOf(effect) }
}
