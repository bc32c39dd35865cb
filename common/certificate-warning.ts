/** When a certificate is close enough to its expiry for a warning, from a monitor or `mailscout check`. */
import { dayMs } from './durations.ts'

/** A manual renewal can take about this long. */
const warningMsMax = 21 * dayMs
/** Certificates for 90 days are renewed by programs, of which Mail-in-a-Box waits until 14 days are left. */
const automatic = { lifetimeMsMax: 100 * dayMs, warningMsMax: 12 * dayMs }
/** Automatic renewal is due by then. A fixed period would always warn about short-lived certificates. */
const warningShare = 1 / 4

type Validity = { valid_from: number; valid_until: number }

export function warnFromMs({ valid_from, valid_until }: Validity): number {
  const lifetimeMs = valid_until - valid_from
  const limitMs = lifetimeMs <= automatic.lifetimeMsMax ? automatic.warningMsMax : warningMsMax
  return valid_until - Math.min(limitMs, lifetimeMs * warningShare)
}
