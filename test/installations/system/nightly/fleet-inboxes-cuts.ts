/** The gate cuts something at every location at once. This cuts one thing at a time. */
import { ownInboxes, testFleet } from '../lab/fleet-tests.ts'

testFleet(ownInboxes, [{ ams: 'uplink' }, { nyc: 'resolver' }, { syd: 'port 25' }])
