/** Who runs a domain's mailboxes, and with which software, as far as a discovery shows. */
import { providerOf } from '../../../../common/mail-providers.ts'
import type { DiscoveredService } from '../../../../common/wire/discovery.ts'
import { isAtGoogle, isAtMicrosoft } from '../quotas/providers.ts'

/** A subset of the systems that have an installation guide. */
export const knownSoftware = [
  'postfix',
  'exim',
  'sendmail',
  'opensmtpd',
  'mailcow',
  'imail',
  'exchange',
  'exchange-event-sink',
  'google',
  'microsoft365',
  'mailbox',
] as const
export type Software = (typeof knownSoftware)[number]

const byGreeting: readonly (readonly [RegExp, Software])[] = [
  [/\bPostcow\b/i, 'mailcow'],
  [/\bPostfix\b/i, 'postfix'],
  [/\bExim\b/i, 'exim'],
  [/\bSendmail\b/i, 'sendmail'],
  [/\bOpenSMTPD\b/i, 'opensmtpd'],
  [/\bIMail\b/, 'imail'],
  // Only the SMTP service of Windows 2000 and 2003 states these versions.
  [/\bMicrosoft ESMTP MAIL Service, Version: [56]\./, 'exchange-event-sink'],
  [/\bMicrosoft (ESMTP MAIL Service|Exchange)\b/, 'exchange'],
]

const preferredMx = (services: readonly DiscoveredService[]): string =>
  services.find(({ role }) => role === 'mx')?.host ?? ''

/** Whether a provider has the mailboxes, so that the user cannot install anything on the server. */
export const isHosted = (services: readonly DiscoveredService[]): boolean =>
  providerOf(preferredMx(services))?.endpoints !== undefined

/** Null if no greeting names it. */
export function softwareOf(services: readonly DiscoveredService[]): Software | null {
  const mx = { address: '', hosts: [preferredMx(services)] }
  if (isHosted(services)) return isAtGoogle(mx) ? 'google' : isAtMicrosoft(mx) ? 'microsoft365' : 'mailbox'
  return (
    greetingsOf(services).flatMap(
      (text) => byGreeting.find(([pattern]) => pattern.test(text))?.[1] ?? [],
    )[0] ?? null
  )
}

/** An MX may be only a gateway, so it comes last. That of a filtering service says nothing. */
export function greetingsOf(services: readonly DiscoveredService[]): string[] {
  const isFiltered = providerOf(preferredMx(services)) !== undefined
  const asked = [
    ...services.filter(({ role }) => role !== 'mx'),
    ...services.filter(({ role }) => role === 'mx' && !isFiltered),
  ]
  // An SMTP greeting starts with the host name, which may be postfix.example on any server.
  return asked.map(({ greeting = '' }) => greeting.replace(/^220 \S+/, ''))
}
