/** An alert about an e-mail outage should not depend on e-mail. */

/** `monitored`: the domains of the policy's e-mail addresses that its own monitors test. */
export type PolicyReach = { has_other_channels: boolean; domains: string[]; monitored: string[] }

export function emailOnlyNotice({ has_other_channels, domains, monitored }: PolicyReach): string | null {
  if (has_other_channels || domains.length === 0) return null
  const advice = 'Add a destination on another channel.'
  return monitored.length === domains.length
    ? `Alerts go only by e-mail to ${monitored.join(', ')}, which is monitored: they will not arrive while ` +
        `it is down. ${advice}`
    : `Alerts go only by e-mail, which an outage may also affect. ${advice}`
}
