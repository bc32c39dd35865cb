import { expect, test } from 'vitest'
import { type FleetMember, peersOf } from '../../../coordinator/core/fleet/peers.ts'

const member = (probe_id: string, changes: Partial<FleetMember> = {}): FleetMember => ({
  probe_id,
  region: probe_id,
  asn: null,
  address: `rt@${probe_id}.example`,
  has_relay: false,
  uses_account: false,
  lost: false,
  ...changes,
})
const relay = { has_relay: true, uses_account: true }
const checksOf = (fleet: FleetMember[]) =>
  peersOf('eu', fleet).map((peer) => `${peer.probe_id} ${peer.answers_messages ? 'messages' : 'sessions'}`)

test.each<[string, Partial<FleetMember>, string[]]>([
  ['has its own inbox', {}, ['us messages']],
  ['has a relay', relay, ['us messages']],
  ['is offline', { lost: true }, ['us messages']],
  ['is offline, and would not empty its mailbox', { ...relay, lost: true }, ['us sessions']],
  ['runs service checks only', { address: null }, []],
  ['is in the same region', { region: 'eu' }, []],
  ['is in the same network', { asn: 64500 }, []],
])('the other probe %s', (_what, changes, expected) => {
  expect(checksOf([member('eu', { asn: 64500 }), member('us', changes)])).toEqual(expected)
})

test("a probe with an account may use its own provider's MX, but not its own listener", () => {
  expect(checksOf([member('eu', relay)])).toEqual(['eu sessions'])
  expect(checksOf([member('eu', { ...relay, inbox: 'listener' })])).toEqual([])
  expect(checksOf([member('eu', { inbox: 'mailbox', uses_account: true })])).toEqual(['eu sessions'])
  expect(checksOf([member('eu', relay), member('us', { address: null })])).toEqual(['eu sessions'])
})

test('among a thousand probes, each serves four others', () => {
  const fleet = Array.from({ length: 1000 }, (_, index) => member(`p${index}`))
  const chosen = fleet.flatMap(({ probe_id }) => peersOf(probe_id, fleet))
  const loads = Map.groupBy(chosen, ({ probe_id }) => probe_id).values()
  expect(new Set(loads.map(({ length }) => length))).toEqual(new Set([4]))
})
