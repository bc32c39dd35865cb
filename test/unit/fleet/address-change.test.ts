/** What still uses an installation's old address. */
import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import {
  type AddressChange,
  isAtNewAddress,
  type MovingProbe,
  probeStateOf,
  reporterCommand,
  strandedProbes,
} from '../../../coordinator/core/fleet/address-change.ts'

const change: AddressChange = {
  id: 'now',
  from: 'https://old.example',
  to: 'https://new.example',
  announced_ms: 0,
  confirmed: [],
}

test.each<[string | null, Partial<AddressChange>, boolean]>([
  ['new.example', {}, true],
  ['new.example.:443', {}, true],
  ['old.example', {}, false],
  ['127.0.0.1:8080', {}, false],
  [null, {}, false],
  ['new.example', { to: 'https://new.example:8443' }, true],
  ['old.example:8443', { to: 'https://old.example:8443' }, true],
  ['old.example', { to: 'https://old.example:8443' }, false],
  ['old.example', { from: 'https://old.example:8443', to: 'https://old.example' }, false],
  ['old.example', { to: 'https://old.example/scout' }, false],
])('Host %s, with %o, shows the new address: %s', (host, changes, expected) =>
  expect(isAtNewAddress(host, { ...change, ...changes })).toBe(expected),
)

const told = (
  state: NonNullable<MovingProbe['address']>['state'],
  id = 'now',
  problem: string | null = null,
) => ({
  address: { id, state, problem },
})

test.each<[string, Partial<MovingProbe>]>([
  ['trying', {}],
  ['trying', told('learned', 'earlier')],
  ['failing', told('trying', 'now', 'ECONNREFUSED')],
  ['moved', { ...told('learned'), connected: false }],
  ['offline', { connected: false }],
  ['left', { ...told('leaving'), connected: false }],
  ['overridden', told('overridden')],
  ['moved', { ...told('overridden'), link_host: 'new.example' }],
])('a probe is %s with %o', (expected, changes) => {
  const probe = {
    id: 'p',
    name: 'eu',
    connected: true,
    link_host: 'old.example',
    address: null,
  }
  expect(probeStateOf({ ...probe, ...changes }, change)).toBe(expected)
})

test("the command for reporters changes only the URL in a reporter's settings", () => {
  const command = reporterCommand("https://new.example/a&b'c/v1/server-reports")
    .replace('sed -i', 'sed')
    .replace(/ \S+$/, '')
  const input = "url='https://old.example/v1/server-reports'\ntoken='secret'\n"
  expect(execFileSync('sh', ['-c', command], { input, encoding: 'utf8' })).toBe(
    "url='https://new.example/a&b%27c/v1/server-reports'\ntoken='secret'\n",
  )
})

test.each<[string, string | null, AddressChange | null, boolean]>([
  ['old.example', null, null, true],
  ['old.example:443', null, change, true],
  ['old.example', 'now', { ...change, to: 'https://third.example' }, true],
  ['old.example', 'earlier', change, true],
  ['old.example', 'now', change, false],
  ['192.0.2.1:8080', null, null, false],
])('a probe at %s that has heard %s of %o is cut off by a new name: %s', (link_host, id, announced, is) => {
  const address = id === null ? null : ({ id, state: 'leaving' } as MovingProbe['address'])
  const probes = [{ id: 'eu', name: 'eu', connected: true, link_host, address }]
  expect(strandedProbes(probes, { from: 'old.example', to: 'new.example' }, announced).length > 0).toBe(is)
})
