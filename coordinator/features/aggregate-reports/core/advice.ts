/** The words for what reports show, and for what fixes it. Pages, warnings and the command share them. */
import type { TlsFailure } from './report.ts'

export const causeCodes = [
  'dkim_invalid',
  'spf_failed',
  'not_aligned',
  'strict_alignment',
  'unauthenticated',
  'spf_only',
] as const

/** `name` is the domain that the cause is about. */
export type Cause = { code: (typeof causeCodes)[number]; name: string; selector: string }

export type Advice = { detail: string; fix: string }

export function adviceFor({ code, name, selector }: Cause, domain: string): Advice {
  const setUpDkim = `Set up DKIM signing for ${domain} at this sender.`
  const key = selector === '' ? `for ${name}` : `at ${selector}._domainkey.${name}`
  switch (code) {
    case 'dkim_invalid':
      return {
        detail: 'Its DKIM signatures are invalid.',
        fix: `Check that the key ${key} is the one it signs with, and that nothing changes the mail later.`,
      }
    case 'spf_failed':
      return {
        detail: `It fails SPF for ${name}, and has no DKIM signature of ${domain}.`,
        fix: `Add it to the SPF record of ${name}, or better, let it sign with DKIM.`,
      }
    case 'not_aligned':
      return { detail: `It is authenticated as ${name}, not as ${domain}.`, fix: setUpDkim }
    case 'strict_alignment':
      return {
        detail: `It is authenticated as ${name}, but receivers do not count that for the domain in From.`,
        fix: 'Let it sign for exactly that domain, or remove any adkim=s and aspf=s from the DMARC record.',
      }
    case 'unauthenticated':
      return { detail: 'It passes neither SPF nor DKIM.', fix: setUpDkim }
    case 'spf_only':
      return { detail: 'It passes by SPF alone, so its mail fails when it is forwarded.', fix: setUpDkim }
  }
}

const checkPolicy = 'Check the MTA-STS policy file, its web server and that certificate.'

/** By the result types of RFC 8460 §4.3. */
const tlsReasons: Record<string, [detail: string, fix: string]> = {
  'starttls-not-supported': ['does not offer STARTTLS', 'Enable it, also on any firewall in front.'],
  'certificate-expired': ['has an expired certificate', 'Renew it, and reload the mail server.'],
  'certificate-host-mismatch': [
    'has a name that its certificate or the MTA-STS policy does not list',
    'Add the name to both.',
  ],
  'certificate-not-trusted': [
    'has a certificate that is not trusted',
    'Use a public CA, and send the intermediate certificates.',
  ],
  'validation-failure': [
    'failed the TLS handshake or its validation',
    'Check its certificate and protocols.',
  ],
  'tlsa-invalid': ['does not match its TLSA records', 'Publish a TLSA record for the current certificate.'],
  'dnssec-invalid': ['has no valid DNSSEC signatures', "Check the zone's signatures and DS record."],
  'dane-required': ['has no usable TLSA records', 'Publish signed TLSA records.'],
  'sts-policy-fetch-error': ['has an MTA-STS policy that cannot be fetched', checkPolicy],
  'sts-policy-invalid': ['has an invalid MTA-STS policy', checkPolicy],
  'sts-webpki-invalid': ['serves its MTA-STS policy with an invalid certificate', checkPolicy],
}

export const otherTlsReason = 'other'
export const isTlsReason = (reason: string): boolean => Object.hasOwn(tlsReasons, reason)

export function tlsAdviceFor({ mx, reason }: Pick<TlsFailure, 'mx' | 'reason'>, domain: string): Advice {
  const [detail, fix] = tlsReasons[reason] ?? ['failed for another reason', "Look in the mail server's log."]
  const subject = mx === '' || reason.startsWith('sts-') ? domain : mx
  return { detail: `${subject} ${detail}.`, fix }
}
