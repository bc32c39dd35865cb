import { expect, test } from 'vitest'
import { readProbeConfig } from '../../../probe/config.ts'
import { lookUpHostName, watchHeloName } from '../../../probe/sending/helo-name.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { type DnsTable, tableDns } from '../../support/servers/table-dns.ts'

test.each([
  ['an own inbox', 'rt@eu.probe.example', 'smtp://127.0.0.1:25', 'eu.probe.example'],
  ['an account', 'scout@provider.test', 'imaps://scout:secret@imap.provider.test', undefined],
])('before any look-up, a probe with %s has this name', (_, address, inbox, name) => {
  const config = readProbeConfig({
    MAILSCOUT_COORDINATORS: 'wss://mailscout.example',
    MAILSCOUT_RETURN_ADDRESS: address,
    MAILSCOUT_INBOX: inbox,
    MAILSCOUT_DNS: '127.0.0.1:1',
  })
  expect(watchHeloName(config, new FakeRuntime(), AbortSignal.abort())()).toBe(name)
})

const address = '93.184.216.34'
const pointer = { '34.216.184.93.in-addr.arpa': { PTR: ['vm7.hosting.example'] } }

test.each<[string, string[], DnsTable, string | undefined]>([
  [
    'its reverse name',
    [address],
    { ...pointer, 'vm7.hosting.example': { A: [address] } },
    'vm7.hosting.example',
  ],
  ['no reverse name that leads elsewhere', [address], pointer, undefined],
  ['its own name behind NAT', [], { 'host.acme.example': { A: [address] } }, 'host.acme.example'],
  ['no name that only its site knows', [], { 'host.acme.example': { A: ['10.0.0.7'] } }, undefined],
])('without an own inbox, the host uses %s', async (_, addresses, table, name) => {
  expect(await lookUpHostName({ addresses, name: 'host.acme.example' }, tableDns(table))).toBe(name)
})
