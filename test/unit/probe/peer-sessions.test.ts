import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { PeerSessions } from '../../../probe/peers/sessions.ts'

const peer = { probe_id: 'us', address: 'rt@us.example', uses_account: true, answers_messages: true }
const noSuchName = () => Promise.reject(Object.assign(new Error('no such name'), { code: 'ENOTFOUND' }))

async function peerThatGreets(greeting: string, dns = { isPublished: true }) {
  const server = createServer((socket) => {
    socket.on('error', () => {}).on('data', () => socket.write('250 ok\r\n'))
    socket.write(`${greeting}\r\n`)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  const resolve4 = async () => (dns.isPublished ? ['127.0.0.1'] : await noSuchName())
  const resolveMx = async () => (await resolve4()).map(() => ({ exchange: 'mx.us.example', priority: 10 }))
  const sessions = new PeerSessions({
    runtime: systemRuntime,
    resolver: { resolveMx, resolve4, resolve6: noSuchName },
    policy: createAddressPolicy(['127.0.0.0/8']),
    port: (server.address() as AddressInfo).port,
    port25: { note: () => {} },
    signal: new AbortController().signal,
  })
  const response = await new Promise((resolve) => sessions.open(peer, 'routine', resolve))
  return { sessions, response, seen: () => sessions.report([peer]).map(({ mx }) => mx) }
}

test.each([
  ['220 ready', 'answered', ['answered']],
  ['554 No SMTP service, bad DNS PTR', 'not_tried', []],
])('the greeting "%s" is %s', async (greeting, expected, reported) => {
  const { response, seen } = await peerThatGreets(greeting)
  expect([response, seen()]).toEqual([expected, reported])
})

test('records that are published later are found without another round', async () => {
  const dns = { isPublished: false }
  const { sessions, seen } = await peerThatGreets('220 ready', dns)
  expect(seen()).toEqual(['not_found'])
  dns.isPublished = true
  await sessions.lookUpMissing([peer])
  expect(seen()).toEqual(['answered'])
})
