/** Servers that are not what the connection URL expects. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { logIn } from '../../../coordinator/store/db/driver/dial/login.ts'
import { readDatabaseUrl } from '../../../coordinator/store/db/driver/dial/url.ts'
import { encode, int32 } from '../../../coordinator/store/db/driver/dial/wire.ts'

type Answer = (received: string) => Buffer | string

const request = (code: number, text = '') => encode('R', int32(code), text)
const offer: Answer = () => request(10, 'SCRAM-SHA-256\0\0')
const challenge: Answer = (received) => request(11, `r=${received.split(',r=')[1]}more,s=c2FsdA==,i=1`)

test.each<[string, string, Answer[], string]>([
  ['a mail server', 'disable', [() => '220 mail.example ESMTP\r\n'], 'does not answer like PostgreSQL'],
  ['plain text behind the consent to TLS', 'require', [() => 'Smore'], 'closed the connection'],
  ['a request for Kerberos', 'disable', [() => request(7)], 'unsupported login method'],
  ["another client's nonce", 'disable', [offer, () => request(11, 'r=x,s=c2FsdA==,i=1')], 'invalid SCRAM'],
  [
    'a welcome without proof',
    'disable',
    [offer, challenge, () => request(0)],
    'cut the SCRAM exchange short',
  ],
  ['a wrong proof', 'disable', [offer, challenge, () => request(12, 'v=AAAA')], 'did not prove'],
])('%s is refused', async (_what, sslmode, answers, text) => {
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.on('data', (bytes) => socket.write(answers.shift()?.(bytes.toString()) ?? ''))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const { port } = server.address() as AddressInfo
  const destination = readDatabaseUrl(`postgres://user:secret@127.0.0.1:${port}/db?sslmode=${sslmode}`)
  const caller = { destination, name: 'test', signal: new AbortController().signal }
  await expect(logIn({ host: '127.0.0.1', port }, caller)).rejects.toThrow(text)
})
