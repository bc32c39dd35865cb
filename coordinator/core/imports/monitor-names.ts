/** Many customers share their provider's servers, so a monitor's name has to say whose mail it checks. */
import { inUnicode } from '../text/international-domains.ts'
import type { RowMonitor } from './rows.ts'

export const nameLengthMax = 120

export const shortened = (text: string, length = nameLengthMax): string => [...text].slice(0, length).join('')

/**
 * Turns "MX mx.hosting.example" into "MX acme.example". The server follows in parentheses if the row names
 * it, or has several in that role. A server within the domain keeps its name.
 */
export function namedAfter(
  domain: string,
  monitors: readonly RowMonitor[],
  isHostGiven = false,
): RowMonitor[] {
  return monitors.map((monitor) => {
    const { host = domain } = monitor.target as { host?: string }
    if (`.${host}`.toLowerCase().endsWith(`.${domain}`)) return monitor
    const [role, server] = monitor.name.split(' ')
    const needsServer = isHostGiven || monitors.filter(({ name }) => name.startsWith(`${role} `)).length > 1
    return { ...monitor, name: shortened(`${role} ${inUnicode(domain)}${needsServer ? ` (${server})` : ''}`) }
  })
}
