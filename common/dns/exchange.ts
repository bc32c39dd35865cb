/** One query to one resolver: over UDP, and over TCP if the response was truncated (RFC 7766 §5). */
import { createSocket } from 'node:dgram'
import { connect, isIP } from 'node:net'
import packet, { type DecodedPacket } from 'dns-packet'
import type { Runtime } from '../runtime.ts'
import { type DnsFailure, normalName, type RecordType } from './records.ts'

export type Question = { name: string; type: RecordType; checkingDisabled: boolean }
export type ExchangeOptions = { runtime: Runtime; timeoutMs: number; signal: AbortSignal }

type Server = { host: string; port: number }
type Outcome = DecodedPacket | DnsFailure | 'truncated'
/** Returns undefined if the message is not a response to our query. */
type Reader = (message: Buffer) => Outcome | undefined
/** Returns a function that closes the socket. */
type Transport = (server: Server, query: Buffer, read: Reader, end: (outcome: Outcome) => void) => () => void

/** Avoids IP fragmentation on nearly all paths. */
const udpPayloadSize = 1232
const headerBytes = 12
const responseBit = 0x8000

/** `server`: `ADDRESS`, `ADDRESS:PORT` or `[ADDRESS]:PORT`. Never rejects. */
export async function exchange(
  server: string,
  question: Question,
  options: ExchangeOptions,
): Promise<DecodedPacket | DnsFailure> {
  const id = Buffer.from(options.runtime.randomBytes(2)).readUInt16BE()
  const query = encodeQuery(id, question)
  const read: Reader = (message) => readResponse(message, id, question)
  for (const transport of [overUdp, overTcp]) {
    const outcome = await within(options, (end) => transport(parseServer(server), query, read, end))
    if (outcome !== 'truncated') return outcome
  }
  return 'malformed'
}

function parseServer(text: string): Server {
  if (isIP(text) !== 0) return { host: text, port: 53 }
  const [, host = '', port = '53'] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(text) ?? []
  return { host, port: Number(port) }
}

function encodeQuery(id: number, { name, type, checkingDisabled }: Question): Buffer {
  // A resolver reports AD only if the query has it too (RFC 6840 §5.7).
  const flags = packet.RECURSION_DESIRED | packet.AUTHENTIC_DATA
  return packet.encode({
    type: 'query',
    id,
    flags: checkingDisabled ? flags | packet.CHECKING_DISABLED : flags,
    questions: [{ name: name || '.', type }],
    additionals: [{ type: 'OPT', name: '.', udpPayloadSize } as packet.OptAnswer],
  })
}

function readResponse(message: Buffer, id: number, { name, type }: Question): Outcome | undefined {
  if (message.length < headerBytes || message.readUInt16BE(0) !== id) return undefined
  const flags = message.readUInt16BE(2)
  if ((flags & responseBit) === 0) return undefined
  // Checked before decoding, because a truncated message may end in the middle of a record.
  if ((flags & packet.TRUNCATED_RESPONSE) !== 0) return 'truncated'
  try {
    const response = packet.decode(message)
    const [asked] = response.questions ?? []
    // Some resolvers refuse with a bare header.
    if (asked === undefined) return 'refused'
    return asked.type === type && normalName(asked.name) === name ? response : undefined
  } catch {
    return 'malformed'
  }
}

function within(
  { runtime, timeoutMs, signal }: ExchangeOptions,
  start: (end: (outcome: Outcome) => void) => () => void,
): Promise<Outcome> {
  if (signal.aborted) return Promise.resolve('aborted')
  const { promise, resolve } = Promise.withResolvers<Outcome>()
  const abort = () => resolve('aborted')
  const close = start(resolve)
  const cancel = runtime.setTimer(timeoutMs, () => resolve('timeout'))
  signal.addEventListener('abort', abort, { once: true })
  return promise.finally(() => {
    cancel()
    signal.removeEventListener('abort', abort)
    close()
  })
}

/** A socket per query gets a random port, and connecting it filters out other senders (RFC 5452 §9). */
const overUdp: Transport = ({ host, port }, query, read, end) => {
  const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4')
  socket.on('error', () => end('unreachable'))
  socket.on('message', (message) => {
    const outcome = read(message)
    if (outcome !== undefined) end(outcome)
  })
  socket.once('connect', () => socket.send(query)).connect(port, host)
  return () => socket.close()
}

const overTcp: Transport = ({ host, port }, query, read, end) => {
  const socket = connect({ host, port, noDelay: true })
  let received = Buffer.alloc(0)
  socket.on('error', () => end('unreachable'))
  socket.on('close', () => end('unreachable'))
  socket.on('data', (chunk: Buffer) => {
    received = Buffer.concat([received, chunk])
    if (received.length < 2 || received.length < 2 + received.readUInt16BE()) return
    end(read(received.subarray(2, 2 + received.readUInt16BE())) ?? 'malformed')
  })
  socket.write(Buffer.concat([Buffer.of(query.length >> 8, query.length & 0xff), query]))
  return () => socket.destroy()
}
