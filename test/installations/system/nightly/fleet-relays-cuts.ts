/** fleet-relays.ts cuts something at every location at once. This cuts one thing at a time. */
import { testFleet, twoRelays } from '../lab/fleet-tests.ts'

testFleet(twoRelays, [
  { ams: 'uplink' },
  { nyc: 'resolver' },
  { ams: 'port 25' },
  { syd: 'uplink' },
  { ams: 'resolver' },
  { nyc: 'port 25' },
])
