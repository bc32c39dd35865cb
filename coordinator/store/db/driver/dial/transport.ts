import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { connect, isIP, type Socket } from 'node:net'
import { dirname } from 'node:path'
import { type ConnectionOptions, connect as connectTls, getCACertificates } from 'node:tls'
import { errorMessage } from '../../../../../common/errors.ts'
import { fileCalls } from '../../../../../common/host/file-calls.ts'
import type { Tls } from './parameters.ts'
import type { Server } from './url.ts'
import { closedError, int32 } from './wire.ts'

const sslRequest = Buffer.concat([int32(8), int32(80_877_103)])

export async function openSocket({ host, port }: Server, signal: AbortSignal): Promise<Socket> {
  signal.throwIfAborted()
  const socket = host.startsWith('/') ? connect(`${host}/.s.PGSQL.${port}`) : connect(port, host)
  // Code that awaits the socket gets the error. Between two awaits, an error must not crash the process.
  socket.on('error', () => {})
  await orDestroy(socket, once(socket, 'connect', { signal }))
  return socket
}

/** Returns null if the server offers no TLS. The plain socket is then still usable. */
export function startTls(socket: Socket, { host }: Server, tls: Tls, signal: AbortSignal) {
  const start = async (): Promise<Socket | null> => {
    const options = await tlsOptions(host, tls)
    if (!tls.isDirect && !(await offersTls(socket, signal))) return null
    const secure = connectTls({ ...options, socket }).on('error', () => {})
    await orDestroy(secure, once(secure, 'secureConnect', { signal }))
    return secure
  }
  return orDestroy(socket, start())
}

async function orDestroy<T>(socket: Socket, work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (error) {
    socket.destroy()
    throw error
  }
}

async function offersTls(socket: Socket, signal: AbortSignal): Promise<boolean> {
  if (socket.destroyed) throw closedError()
  socket.write(sslRequest)
  const closed = new Promise<[]>((resolve) => socket.once('close', () => resolve([])))
  const [answer] = (await Promise.race([once(socket, 'data', { signal }), closed])) as [Buffer?]
  const text = answer?.toString('latin1')
  // Extra bytes would be unencrypted data posing as the server's (CVE-2021-23222). A server that cannot
  // accept the connection sends an error here, which is not shown for the same reason.
  if (text !== 'S' && text !== 'N') throw closedError()
  return text === 'S'
}

const parameterOf = { ca: 'sslrootcert', cert: 'sslcert', key: 'sslkey', crl: 'sslcrl' } as const

/** The files are read for each connection, so renewed certificates need no restart. */
async function tlsOptions(host: string, tls: Tls): Promise<ConnectionOptions> {
  const read = async (kind: keyof Tls['files']) => {
    const path = tls.files[kind]
    if (path === undefined) return undefined
    return await fileCalls
      .run(dirname(path), () => readFile(path))
      .catch((error: unknown) => {
        throw new UnreadableFileError(`cannot read ${parameterOf[kind]}: ${errorMessage(error)}`)
      })
  }
  const trusted = () => [...getCACertificates('default'), ...getCACertificates('system')]
  return {
    host,
    ...(tls.sendsName && isIP(host) === 0 && { servername: host }),
    ALPNProtocols: tls.isDirect ? ['postgresql'] : undefined,
    ca: (await read('ca')) ?? (tls.verify === 'nothing' ? [] : trusted()),
    cert: await read('cert'),
    key: await read('key'),
    crl: await read('crl'),
    passphrase: tls.passphrase,
    minVersion: tls.minVersion,
    maxVersion: tls.maxVersion,
    rejectUnauthorized: tls.verify !== 'nothing',
    ...(tls.verify === 'issuer' && { checkServerIdentity: () => undefined }),
  }
}

/** A mistake in the URL, so it must not cause a fallback to plaintext. */
export class UnreadableFileError extends Error {}
