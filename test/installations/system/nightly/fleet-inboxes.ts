import { ownInboxes, testFleet } from '../lab/fleet-tests.ts'

testFleet(ownInboxes, [{ ams: 'uplink', nyc: 'resolver', syd: 'port 25' }])
