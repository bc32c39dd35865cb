/** What the installation can test with. */

/** The abilities of an active probe. */
export type FleetProbe = {
  id: string
  returns_mail: boolean
  has_relay: boolean
  port_25_blocked: boolean
  /** A server has recently answered it on that port. */
  port_25_open: boolean
}

export function whyNoMessages(fleet: readonly FleetProbe[]): string | undefined {
  const receiving = fleet.filter(({ returns_mail }) => returns_mail)
  if (receiving.length === 0) return 'No probe has an account or an inbox for test messages yet.'
  if (receiving.some(({ has_relay, port_25_blocked }) => has_relay || !port_25_blocked)) return undefined
  return 'No probe can send test messages: port 25 seems to be blocked, and none has a relay.'
}
