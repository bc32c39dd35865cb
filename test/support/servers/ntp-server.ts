/** A time server on loopback, and its answers as bytes (RFC 5905 §7.3 and §7.4). */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { onTestFinished } from 'vitest'
import { type Runtime, systemRuntime } from '../../../common/runtime.ts'

/** A server's response: its receive and transmit times, and its distance from its reference clock. */
export function ntpAnswer(
  request: Buffer,
  receivedMs: number,
  answeredMs: number,
  changes: { flags?: number; stratum?: number } = {},
): Buffer {
  const packet = Buffer.alloc(48)
  packet[0] = changes.flags ?? (4 << 3) | 4
  packet[1] = changes.stratum ?? 2
  packet.writeUInt32BE(0x0000_0290, 4) // root delay 10 ms
  packet.writeUInt32BE(0x0000_0148, 8) // root dispersion 5 ms
  request.copy(packet, 24, 40, 48)
  for (const [at, ms] of [
    [32, receivedMs],
    [40, answeredMs],
  ] as const) {
    const seconds = Math.floor(ms / 1000)
    packet.writeUInt32BE((seconds + 2_208_988_800) % 2 ** 32, at)
    packet.writeUInt32BE(Math.floor(((ms - seconds * 1000) / 1000) * 2 ** 32), at + 4)
  }
  return packet
}

/**
 * A kiss-o'-death: unsynchronized, stratum 0, and the code in the reference id. Its two timestamps are
 * meaningless; like ntpd, it repeats the client's.
 */
export function kissOfDeath(request: Buffer, code: string): Buffer {
  const packet = Buffer.alloc(48)
  packet[0] = (3 << 6) | (4 << 3) | 4
  packet.write(code, 12, 4, 'latin1')
  for (const at of [24, 32, 40]) request.copy(packet, at, 40, 48)
  return packet
}

/** With `says` it returns no time: `silence` means no response, and anything else is a kiss-o'-death code. */
export async function ntpServer({
  runtime = systemRuntime,
  aheadMs = 0,
  says,
}: {
  runtime?: Pick<Runtime, 'wallMs' | 'monotonicMs'>
  /** Relative to the clock of `runtime`. */
  aheadMs?: number
  says?: string | undefined
} = {}) {
  const socket = createSocket('udp4')
  onTestFinished(() => void socket.close())
  socket.bind(0, '127.0.0.1')
  await once(socket, 'listening')
  const server = {
    address: { host: '127.0.0.1', port: socket.address().port },
    says,
    /** When it was asked, by the monotonic clock. */
    askedMs: [] as number[],
  }
  socket.on('message', (request, from) => {
    server.askedMs.push(runtime.monotonicMs())
    if (server.says === 'silence') return
    const nowMs = runtime.wallMs() + aheadMs
    const answer =
      server.says === undefined ? ntpAnswer(request, nowMs, nowMs) : kissOfDeath(request, server.says)
    socket.send(answer, from.port, from.address)
  })
  return server
}
