import { testFleet } from '../lab/fleet-tests.ts'

testFleet({ ams: 'own inbox', nyc: 'relay', syd: 'relay' }, [
  ['ams', 'uplink'],
  ['nyc', 'resolver'],
  ['ams', 'port 25'],
  ['syd', 'uplink'],
  ['ams', 'resolver'],
  ['nyc', 'port 25'],
])
