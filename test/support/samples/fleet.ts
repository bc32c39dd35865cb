import type { FleetProbe } from '../../../coordinator/core/monitors/discovery/fleet.ts'

/** A probe that has an inbox, and has not tried port 25 yet. */
export const fleetProbe = (changes: Partial<FleetProbe> = {}): FleetProbe => ({
  id: 'eu',
  returns_mail: true,
  has_relay: false,
  port_25_blocked: false,
  port_25_open: false,
  ...changes,
})
