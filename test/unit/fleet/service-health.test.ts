import { expect, test } from 'vitest'
import type { OwnTest } from '../../../coordinator/core/fleet/probe-health.ts'
import { healthOf } from '../../../coordinator/core/fleet/service-health.ts'

const failed: OwnTest = {
  outcome: 'unreachable',
  stage: 'connect',
  mx: 'mail.acme.example',
  boot_id: 'boot',
  started_uptime_ms: 1000,
  finished_uptime_ms: 1100,
}
const later = { boot_id: 'boot', started_uptime_ms: 2000 }

test.each([
  ['the same server under another name does not', '192.0.2.25', '192.0.2.25', false],
  ['another server does', '192.0.2.25', '192.0.2.26', true],
  ['another name without an address does', null, null, true],
])('a failure of the same port at %s count against the probe', (_, address, otherAddress, isSuspect) => {
  const health = healthOf(
    failed,
    {
      selfChecks: [],
      greetings: [],
      returns: [{ ...later, domain: 'reference.example', reached: ['lookup', 'ehlo'] }],
      failures: [
        { ...later, domain: 'bolt.example', outcome: 'unreachable', port: 993, address: otherAddress },
      ],
    },
    { domain: 'acme.example', system: 'acme.example', port: 993, address },
  )
  expect([health.port_suspect ?? false, health.proved_since]).toEqual([isSuspect, true])
})
