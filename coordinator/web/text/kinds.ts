/**
 * Wording that depends on the monitor type. Where one text cannot cover both test messages and service
 * checks, a table entry holds both variants.
 */
import { isService, type Kind } from '../../../common/monitor-types/kinds.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import type { Monitor } from '../api/resources.ts'

export type KindText = string | { mail: string; service: string }

const smtpPort = 25

export function textForKind(variants: KindText, kind: Kind): string {
  if (typeof variants === 'string') return variants
  return isService(kind) ? variants.service : variants.mail
}

export const labels = {
  duration: { mail: 'Round trip', service: 'Response' },
  durations: { mail: 'Round-trip time', service: 'Response time' },
  started: { mail: 'Sent', service: 'Started' },
} satisfies Record<string, KindText>

export const modeNames: Record<Monitor['mode'], string> = {
  seed: 'Retry first',
  fast: 'Fast',
  hedged: 'Confirm early',
}

export const modeHints: Record<Monitor['mode'], string> = {
  seed: 'The location that saw the failure must also fail a re-test',
  fast: 'One failed test from each location is enough',
  hedged: 'The other locations start testing as soon as a test is slow',
}

/** A monitor in a list of choices, with its domain unless its name has that already. */
export function monitorOption({ id, name, group }: Pick<Monitor, 'id' | 'name' | 'group'>) {
  const domain = inUnicode(group)
  return { id, name: name.toLowerCase().includes(domain.toLowerCase()) ? name : `${name} (${domain})` }
}

/** The target of the tests: an address, `mail.acme.example:993`, or `MX of acme.example`. */
export function targetName({ kind, target }: Pick<Monitor, 'kind' | 'target'>): string {
  const { port } = target
  const address = inUnicode(target.address ?? '')
  const host = inUnicode(target.host ?? '')
  if (!isService(kind)) return address
  const domain = inUnicode(target.domain ?? '') || address.split('@').at(-1)
  if (target.dns_only) return `MX records of ${domain}`
  if (!host) return `MX of ${domain}${port === smtpPort ? '' : `, port ${port}`}`
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

/** Labels for the TLS modes. They use the API's terms, for the people who configure the monitor. */
export const tlsText: Record<string, string> = {
  implicit: 'Implicit TLS',
  starttls: 'STARTTLS',
  required: 'STARTTLS with a trusted certificate',
  opportunistic: 'STARTTLS if offered, any certificate',
  none: 'No TLS',
  never: 'No TLS',
}
export function tlsNote({ tls, verify_tls }: Monitor['target']): string {
  const text = tlsText[tls ?? ''] ?? 'Default TLS setting'
  return verify_tls === false && tls !== 'none' ? `${text}, certificate not verified` : text
}
