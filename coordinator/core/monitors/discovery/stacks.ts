/** Who manages a domain's mail server, and which delivery test lasts there. */
import type { DiscoveredService } from '../../../../common/wire/discovery.ts'
import { greetingsOf, isHosted, softwareOf } from './software.ts'

/** `plain`: a server whose configuration only its administrator changes. */
export const stackTitles = {
  microsoft365: 'Microsoft 365',
  google: 'Google Workspace or Gmail',
  provider: 'Another mail provider',
  cpanel: 'cPanel',
  plesk: 'Plesk',
  directadmin: 'DirectAdmin',
  mailinabox: 'Mail-in-a-Box',
  iredmail: 'iRedMail',
  mailcow: 'mailcow',
  zimbra: 'Zimbra',
  stalwart: 'Stalwart',
  exchange: 'Exchange Server',
  plain: 'A server that is configured by hand',
}
export type Stack = keyof typeof stackTitles
export const stacks = Object.keys(stackTitles) as Stack[]

/** Plesk and iRedMail greet as any Postfix does. */
const byGreeting: readonly (readonly [RegExp, Stack])[] = [
  [/\bMail-in-a-Box\b/i, 'mailinabox'],
  [/\bExim\b.*\bWe do not authorize the use of this system\b/s, 'cpanel'],
  [/\bDovecot DA\b/, 'directadmin'],
  [/\bZimbra\b|\bIMAP4rev1 proxy server ready\b/, 'zimbra'],
  [/\bStalwart\b/, 'stalwart'],
]

/** Null if the greetings cannot tell. Most panels run Postfix or Exim, so those names say nothing. */
export function stackOf(services: readonly DiscoveredService[]): Stack | null {
  const software = softwareOf(services)
  if (isHosted(services)) return software === 'google' || software === 'microsoft365' ? software : 'provider'
  const greetings = greetingsOf(services)
  const named = byGreeting.find(([pattern]) => greetings.some((text) => pattern.test(text)))?.[1]
  if (named !== undefined) return named
  if (software === 'mailcow' || software === 'exchange') return software
  return software === null || software === 'postfix' || software === 'exim' ? null : 'plain'
}

/** Nothing can be installed at a provider, and a stack may undo the installation with its next update. */
export const recommendedTest = (stack: Stack): 'forward' | 'roundtrip' =>
  stack === 'plain' ? 'roundtrip' : 'forward'
