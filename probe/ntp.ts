/** Encodes SNTP requests and decodes their responses (RFC 5905 §7.3, §14). */

/** Seconds from the NTP epoch (1900) to the Unix epoch. */
const epochOffsetS = 2_208_988_800
const packetBytes = 48
/** RFC 5905 §7.3: 0 is unspecified or "kiss of death", 16 and above not synchronized. */
const stratumMax = 15

export type ClockSample = {
  /** What to add to our wall clock: positive if it is behind. */
  offsetMs: number
  /** The round-trip delay. Half of it bounds the error that the network adds. */
  delayMs: number
  /** The server's own maximum error: half its root delay, plus its root dispersion. */
  rootErrorMs: number
}

/** The kiss-o'-death codes that a client must obey (RFC 5905 §7.4). The others may be ignored. */
const kisses = ['DENY', 'RSTR', 'RATE'] as const
export type Kiss = (typeof kisses)[number]

/** A client request. Its transmit timestamp is random: the answer must repeat it, and it hides our time. */
export function ntpRequest(nonce: Uint8Array): Buffer {
  const packet = Buffer.alloc(packetBytes)
  // Leap indicator 0, version 4, mode 3 (client).
  packet[0] = (4 << 3) | 3
  packet.set(nonce.subarray(0, 8), 40)
  return packet
}

/**
 * Undefined unless the packet is a usable answer to `request`. `sentWallMs` is our wall clock at the request,
 * `tookMs` is monotonic.
 */
export function readNtpAnswer(
  packet: Buffer,
  request: Buffer,
  times: { sentWallMs: number; tookMs: number },
): ClockSample | undefined {
  if (!isAnswer(packet, request)) return undefined
  const stratum = packet.readUInt8(1)
  if (packet.readUInt8(0) >> 6 === 3 || stratum === 0 || stratum > stratumMax) return undefined
  const receivedMs = timestampMs(packet, 32)
  const answeredMs = timestampMs(packet, 40)
  const delayMs = times.tookMs - (answeredMs - receivedMs)
  if (answeredMs < receivedMs || delayMs < -1) return undefined
  const rootErrorMs = shortMs(packet, 4) / 2 + shortMs(packet, 8)
  return {
    offsetMs: (receivedMs + answeredMs) / 2 - (times.sentWallMs + times.tookMs / 2),
    delayMs: Math.max(0, delayMs),
    rootErrorMs,
  }
}

/** Returns the code if the packet is a kiss-o'-death response to `request`. */
export function readKiss(packet: Buffer, request: Buffer): Kiss | undefined {
  if (!isAnswer(packet, request) || packet.readUInt8(1) !== 0) return undefined
  const code = packet.toString('latin1', 12, 16)
  return kisses.find((kiss) => kiss === code)
}

/** Only a party that has seen the request can echo its timestamp. */
const isAnswer = (packet: Buffer, request: Buffer): boolean =>
  packet.length >= packetBytes &&
  (packet.readUInt8(0) & 7) === 4 &&
  packet.subarray(24, 32).equals(request.subarray(40, 48))

/** A 64-bit timestamp. The lower half of the seconds belongs to the era that begins in 2036 (RFC 4330 §3). */
function timestampMs(packet: Buffer, at: number): number {
  const seconds = packet.readUInt32BE(at)
  const era = seconds < 2 ** 31 ? 2 ** 32 : 0
  return (seconds + era - epochOffsetS + packet.readUInt32BE(at + 4) / 2 ** 32) * 1000
}

/** A 32-bit short: seconds and fraction, 16 bits each. */
const shortMs = (packet: Buffer, at: number): number => (packet.readUInt32BE(at) / 2 ** 16) * 1000
