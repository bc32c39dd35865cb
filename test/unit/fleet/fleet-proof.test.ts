import { expect, test } from 'vitest'
import { type OwnChecks, withFleetProof } from '../../../coordinator/core/fleet/fleet-proof.ts'

const unproven = { doubted: false, proved: false, proved_since: false }
const target = { address: 'scout@acme.example' }

test("a refusal stays in doubt if all servers refuse, because the probe's firewall may do that", () => {
  const checks = { network_ok: true, reason_code: 'connection_refused' } as const
  const failed = { outcome: 'unreachable', stage: 'connect' } as const
  const monitor = { kind: 'roundtrip', target, quorum: 2 } as const
  expect(withFleetProof({ ...unproven, doubted: true }, failed, checks, monitor).doubted).toBe(true)
})

test.each<['forward' | 'mailbox' | 'roundtrip', OwnChecks, boolean]>([
  ['forward', {}, true],
  ['mailbox', {}, true],
  ['mailbox', { direction: 'both' }, true],
  ['mailbox', { direction: 'outgoing' }, false],
  ['roundtrip', {}, false],
])('a %s test with %j loses its message: it counts without a peer is %s', (kind, checks, proved) => {
  const lost = { outcome: 'timeout', stage: null } as const
  expect(withFleetProof(unproven, lost, checks, { kind, target, quorum: 2 }).proved).toBe(proved)
})
