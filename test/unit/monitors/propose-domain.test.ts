import { expect, test } from 'vitest'
import type { DiscoveredService } from '../../../common/wire/discovery.ts'
import type { FleetProbe } from '../../../coordinator/core/monitors/discovery/fleet.ts'
import { propose } from '../../../coordinator/core/monitors/discovery/propose.ts'
import { fleetProbe } from '../../support/samples/fleet.ts'

const mx = (state: DiscoveredService['state'], source: 'mx' | 'implicit_mx' = 'mx'): DiscoveredService => ({
  role: 'mx',
  host: 'mx.hosting.example',
  port: 25,
  tls: 'opportunistic',
  sources: [source],
  state,
  ms: 1,
})
const connecting = { domain: 'acme.example', port: 25, tls: 'opportunistic' }
const dnsOnly = { ...connecting, dns_only: true }
const open = { port_25_open: true }

test.each<[string, DiscoveredService[], Partial<FleetProbe>[], object[]]>([
  ['a healthy MX', [mx('ok')], [{}], [connecting]],
  ['one of two is down', [mx('timeout'), mx('ok')], [{}], [connecting]],
  ['no MX record', [mx('ok', 'implicit_mx')], [{}], [{ ...connecting, implicit_mx: true }]],
  ['only a web server', [mx('timeout', 'implicit_mx')], [{}], []],
  ['port 25 is silent', [mx('timeout')], [{}], [dnsOnly]],
  ['the MX is silent, and the port works', [mx('timeout')], [open], []],
  ['the port works for another probe', [mx('timeout')], [{}, { id: 'us', ...open }], []],
  ['a refusal shows that packets get through', [mx('timeout'), mx('refused')], [{}], []],
])('recommended for a domain: %s', (_, services, probes, targets) => {
  const report = { id: '', services, private_addresses: [], notes: [] }
  const { proposals } = propose(
    { subject: 'ann@acme.example', probe_id: 'eu', report },
    probes.map(fleetProbe),
  )
  expect(proposals.flatMap(({ recommended, monitor }) => (recommended ? monitor.target : []))).toEqual(
    targets,
  )
})
