import { testFleet } from '../lab/fleet-tests.ts'

testFleet({ ams: 'own inbox', nyc: 'own inbox', syd: 'own inbox' }, [
  ['ams', 'uplink'],
  ['nyc', 'resolver'],
  ['syd', 'port 25'],
])
