/**
 * A server on loopback that invites every client to log in, and notes whether a secret has reached it. With a
 * certificate it offers STARTTLS, or speaks HTTPS. It is closed with the test.
 */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { onTestFinished } from 'vitest'
import type { TestCertificate } from './certificate.ts'

export type SpyProtocol = keyof typeof dialects

/** `startsTls`: the handshake follows this answer. `ends`: the connection ends after it. */
type Answer = { say: string; startsTls?: boolean; ends?: boolean }
type Dialect = { greeting: string; answer(said: string, offersTls: boolean): Answer }

const dialects = {
  imap: {
    greeting: '* OK ready\r\n',
    answer(said, offersTls) {
      const [tag, command = ''] = said.trim().split(' ')
      const capabilities = `* CAPABILITY IMAP4rev1${offersTls ? ' STARTTLS' : ''}\r\n`
      if (command === 'CAPABILITY') return { say: `${capabilities}${tag} OK done\r\n` }
      if (command === 'STARTTLS' && offersTls) return { say: `${tag} OK go\r\n`, startsTls: true }
      return { say: `${tag} NO [AUTHENTICATIONFAILED] no\r\n` }
    },
  },
  pop3: {
    greeting: '+OK ready\r\n',
    answer(said, offersTls) {
      if (said.startsWith('STLS') && offersTls) return { say: '+OK go\r\n', startsTls: true }
      return { say: said.startsWith('USER') ? '+OK\r\n' : '-ERR [AUTH] no\r\n' }
    },
  },
  smtp: {
    greeting: '220 ready\r\n',
    answer(said, offersTls) {
      const extensions = `250-spy\r\n${offersTls ? '250-STARTTLS\r\n' : ''}250 AUTH PLAIN\r\n`
      if (said.startsWith('EHLO')) return { say: extensions }
      if (said.startsWith('STARTTLS') && offersTls) return { say: '220 go\r\n', startsTls: true }
      return { say: '535 5.7.8 no\r\n' }
    },
  },
  http: {
    greeting: '',
    answer: () => ({ say: 'HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n', ends: true }),
  },
  postgres: {
    greeting: '',
    answer(said, offersTls) {
      const isSslRequest = said.length === 8
      if (isSslRequest) return offersTls ? { say: 'S', startsTls: true } : { say: 'N' }
      const cleartextRequest = 'R\0\0\0\x08\0\0\0\x03'
      return said.startsWith('p') ? { say: '', ends: true } : { say: cleartextRequest }
    },
  },
} satisfies Record<string, Dialect>

export async function secretSpy(protocol: SpyProtocol, certificate?: TestCertificate) {
  const { greeting, answer }: Dialect = dialects[protocol]
  const open = new Set<Socket>()
  let heard = ''
  let connections = 0
  const secured = (socket: Socket) => new TLSSocket(socket, { isServer: true, ...certificate })
  const listen = (socket: Socket, offersTls: boolean) => {
    open.add(socket)
    socket.on('error', () => {})
    socket.on('data', (data) => {
      heard += `${data.toString('latin1')} `
      const { say, startsTls, ends } = answer(data.toString('latin1'), offersTls)
      if (socket.writable) socket[ends ? 'end' : 'write'](Buffer.from(say, 'latin1'))
      if (startsTls) listen(secured(socket.removeAllListeners('data')), false)
    })
  }
  const server = createServer((socket) => {
    connections += 1
    listen(protocol === 'http' && certificate ? secured(socket) : socket, certificate !== undefined)
    if (greeting !== '') socket.write(greeting)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close()
    for (const socket of open) socket.destroy()
  })
  return {
    port: (server.address() as AddressInfo).port,
    connections: () => connections,
    hasHeard: (secret: string): boolean =>
      heard.includes(secret) ||
      heard.split(/\s/).some((word) => Buffer.from(word, 'base64').includes(secret)),
  }
}
