import { testFleet, twoRelays } from '../lab/fleet-tests.ts'

testFleet(twoRelays, [{ ams: 'port 25', nyc: 'resolver', syd: 'uplink' }])
