/**
 * A mail must come back, a service must be well. Where one sentence cannot say both, the two stand side by
 * side, in the table that they belong to.
 */
import { isService, type Kind } from '../../../common/monitor-types/kinds.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import type { Monitor } from '../api/resources.ts'

export type Said = string | { mail: string; service: string }

const smtpPort = 25

/** What is said of a monitor of this kind. */
export function say(said: Said, kind: Kind): string {
  if (typeof said === 'string') return said
  return isService(kind) ? said.service : said.mail
}

/** What the tests of a monitor are about, in headings and labels. */
export const labels = {
  duration: { mail: 'Round trip', service: 'Response' },
  durations: { mail: 'Round-trip time', service: 'Response time' },
  started: { mail: 'Sent', service: 'Started' },
} satisfies Record<string, Said>

export const modeNames: Record<Monitor['mode'], string> = {
  seed: 'Retry first',
  fast: 'Fast',
  hedged: 'Confirm early',
}

/** Whom the tests ask: an address, `mail.acme.example:993`, or `MX of acme.example`. */
export function targetName({ kind, target }: Pick<Monitor, 'kind' | 'target'>): string {
  const { port } = target
  const [address, host] = [inUnicode(target.address ?? ''), inUnicode(target.host ?? '')]
  if (!isService(kind)) return address
  if (!host) return `MX of ${address.split('@').at(-1)}${port === smtpPort ? '' : `, port ${port}`}`
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

/** How a service is spoken to; the same words as in the API, for those who set it up. */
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
