/** Many customers share their provider's servers, so a monitor's name has to say whose mail it checks. */
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { RowMonitor } from './rows.ts'

export const nameLengthMax = 120

export const shortened = (text: string, length = nameLengthMax): string => [...text].slice(0, length).join('')

/** A monitor whose name is `title` and `server`, like "MX" and "mx.hosting.example". */
export type ServerCheck = { monitor: RowMonitor; title: string; server: string }

/**
 * Turns "MX mx.hosting.example" into "MX acme.example". The server follows in parentheses if the row names
 * it, or has several in that role. A server within the domain keeps its name.
 */
export function namedAfter(
  domain: string,
  checks: readonly ServerCheck[],
  isHostGiven = false,
): RowMonitor[] {
  return checks.map(({ monitor, title, server }) => {
    const { host = domain } = monitor.target as { host?: string }
    if (`.${host}`.toLowerCase().endsWith(`.${domain}`)) return monitor
    const needsServer = isHostGiven || checks.filter((other) => other.title === title).length > 1
    return {
      ...monitor,
      name: shortened(`${title} ${inUnicode(domain)}${needsServer ? ` (${server})` : ''}`),
    }
  })
}
