/** When a certificate is close enough to its expiry for a warning, from a monitor or `mailscout check`. */
import { dayMs } from './durations.ts'

/** A manual renewal can take about this long. */
const warningMsMax = 21 * dayMs
/** Automatic renewal is due by then. A fixed period would always warn about short-lived certificates. */
const warningShare = 1 / 4

type Validity = { valid_from: number; valid_until: number }

export const warnFromMs = ({ valid_from, valid_until }: Validity): number =>
  valid_until - Math.min(warningMsMax, (valid_until - valid_from) * warningShare)
