/** Opens a session on one server: TLS according to `sslmode`, then authentication. */

import { createHash } from 'node:crypto'
import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { errorMessage } from '../../../../../common/errors.ts'
import { isConnectionLost } from '../../errors.ts'
import { publicTls, type Tls } from './parameters.ts'
import { boundMechanism, certificateHash, scram } from './scram.ts'
import { openSocket, startTls, UnreadableFileError } from './transport.ts'
import type { Destination, Server } from './url.ts'
import { int32, Wire } from './wire.ts'

/** `key`: the body of BackendKeyData, which starts with a process id. */
export type Login = { wire: Wire; server: Server; key: Buffer }

export type Caller = { destination: Destination; name: string; signal: AbortSignal }

const protocolVersion = int32(3 << 16)

export async function logIn(server: Server, caller: Caller): Promise<Login> {
  const { tls } = caller.destination
  // PostgreSQL has no TLS on a Unix socket, which never leaves the machine.
  const attempts = server.host.startsWith('/') && tls.attempts.includes(false) ? [false] : tls.attempts
  let failure: unknown
  for (const wantsTls of attempts) {
    const plain = await openSocket(server, caller.signal)
    const demanded = publicTls(plain.remoteAddress, tls)
    if (demanded !== undefined) return await logInVerified(plain, server, demanded, caller)
    let secure: Socket | null | undefined
    try {
      if (wantsTls) secure = await startTls(plain, server, tls, caller.signal)
      if (secure === null && !attempts.includes(false))
        throw new Error('the server offers no TLS, which the URL demands')
      const wire = new Wire(secure ?? plain, caller.signal)
      return { wire, server, key: await startSession(wire, caller) }
    } catch (error) {
      ;(secure ?? plain).destroy()
      // Switching TLS on or off can only help after a failed handshake or a rejection by pg_hba.conf.
      const isHandshake = wantsTls && secure === undefined && !(error instanceof UnreadableFileError)
      const isRule = secure !== null && (error as { code?: unknown }).code === '28000'
      if (failure !== undefined && isRule)
        (error as Error).message = `${errorMessage(failure)}; ${errorMessage(error)}`
      if (!isHandshake && !isRule) throw error
      failure = error
    }
  }
  throw failure
}

const unverified = (problem: string, mode: string): Error =>
  new Error(
    `the server is at a public address and ${problem}, so it got no password. Either give it a certificate ` +
      "for its name, and add sslrootcert=FILE to the URL if that is from a private CA (or the provider's), " +
      `or add sslmode=${mode} to connect without verifying it`,
  )

async function logInVerified(plain: Socket, server: Server, tls: Tls, caller: Caller): Promise<Login> {
  const secure = await startTls(plain, server, tls, caller.signal).catch((error: unknown) => {
    if (error instanceof UnreadableFileError || isConnectionLost(error) || caller.signal.aborted) throw error
    // Node's message goes on to recommend a command-line option.
    throw unverified(`cannot be verified (${errorMessage(error).split(';')[0]})`, 'require')
  })
  try {
    if (secure === null) throw unverified('offers no TLS', 'disable')
    const wire = new Wire(secure, caller.signal)
    return { wire, server, key: await startSession(wire, caller) }
  } catch (error) {
    ;(secure ?? plain).destroy()
    throw error
  }
}

async function startSession(wire: Wire, { destination, name }: Caller): Promise<Buffer> {
  const { user, database, options } = destination
  // PgBouncer rejects nearly every other startup parameter. The rest are set once the session has started.
  const startup = { user, database, client_encoding: 'UTF8', application_name: name, options }
  const pairs = Object.entries(startup).flatMap(([key, value]) => (value ? [`${key}\0${value}\0`] : []))
  wire.send('', protocolVersion, ...pairs, '\0')
  await authenticate(wire, destination)
  let key: Buffer = Buffer.alloc(8)
  for (let message = await wire.next(); message.type !== 'Z'; message = await wire.next())
    if (message.type === 'K') key = message.body
  return key
}

const requests = { none: 0, cleartext: 3, md5: 5, sasl: 10 }
const md5 = (...parts: (string | Buffer)[]) =>
  parts.reduce((hash, part) => hash.update(part), createHash('md5')).digest('hex')

async function authenticate(wire: Wire, { user, password, tls }: Destination): Promise<void> {
  const { type, body } = await wire.next()
  if (type !== 'R') throw new Error('the server does not answer like PostgreSQL')
  const request = body.readUInt32BE()
  const data = body.subarray(4)
  const certificate = wire.socket instanceof TLSSocket ? wire.socket.getPeerX509Certificate() : undefined
  const hash = certificate && tls.channelBinding !== 'disable' ? certificateHash(certificate) : null
  const isOffered = request === requests.sasl && data.toString().split('\0').includes(boundMechanism)
  // This must be checked before any password is sent.
  if (tls.channelBinding === 'require' && (!isOffered || hash === null))
    throw new Error(
      `the URL demands channel_binding, but ${
        isOffered
          ? "the server's certificate has a signature type without it"
          : 'the server does not offer it'
      }: use scram-sha-256 without a pooler, or sslmode=verify-full instead`,
    )
  if (request === requests.none) return
  if (!Object.values(requests).includes(request))
    throw new Error('the server asks for an unsupported login method: use a password or a client certificate')
  if (password === '') throw new Error('the server asks for a password, and the URL has none')
  if (request === requests.cleartext) wire.send('p', password, '\0')
  else if (request === requests.md5) wire.send('p', `md5${md5(md5(password, user), data)}\0`)
  else await scram(wire, password, hash === null ? 'none' : isOffered ? hash : 'unoffered')
}
