/**
 * Queries NTP servers and obeys their kiss-o'-death codes (RFC 5905 §7.4). For the life of the process, a
 * server that sends DENY or RSTR is not queried again, and one that sends RATE is queried much less often.
 */
import { createSocket } from 'node:dgram'
import { lookup } from 'node:dns/promises'
import { formatDuration, hourMs } from '../common/durations.ts'
import type { Logger } from '../common/log.ts'
import { instantNow, type Runtime } from '../common/runtime.ts'
import { type ClockSample, type Kiss, ntpRequest, readKiss, readNtpAnswer } from './ntp.ts'

export type NtpServer = { host: string; port: number }
/** One of the addresses that a server's name resolves to. */
type Address = NtpServer & { address: string; family: number }

export type TimeAnswers = {
  samples: ClockSample[]
  /** A server did not answer or its name did not resolve, so an early retry is worthwhile. */
  isIncomplete: boolean
}

const answerMs = 3000
/** A pool name resolves to many servers. Only this many are queried. */
const addressesPerServerMax = 3
/** Each RATE code multiplies the query interval, initially one hour, by this factor. */
const backoffFactor = 4

/** The returned function queries every server that is not backed off. */
export function createTimeAsker({ runtime, logger }: { runtime: Runtime; logger: Logger }) {
  /** Per address: the minimum interval between queries, and when the next one is allowed. */
  const backoffs = new Map<string, { restMs: number; untilMs: number }>()

  const mayBeAsked = (server: Address): boolean =>
    runtime.monotonicMs() >= (backoffs.get(keyOf(server))?.untilMs ?? 0)

  const askOne = async (server: Address): Promise<ClockSample | Kiss | undefined> => {
    const askedMs = runtime.monotonicMs()
    const answer = await ask(runtime, server)
    const kiss = typeof answer === 'string' ? answer : undefined
    const restMs = backoffAfter(kiss, backoffs.get(keyOf(server))?.restMs ?? 0)
    if (restMs > 0) backoffs.set(keyOf(server), { restMs, untilMs: askedMs + restMs })
    if (kiss !== undefined) {
      const { host, address } = server
      const name = host === address ? host : `${host} (${address})`
      const duration = kiss === 'RATE' ? `for ${formatDuration(restMs)}` : 'until the probe starts again'
      logger.warn(
        `the time server ${name} rejects this probe (${kiss}) and will not be queried ${duration}: set ` +
          'MAILSCOUT_NTP to a server that the probe may use',
      )
    }
    return answer
  }

  return async (servers: readonly NtpServer[]): Promise<TimeAnswers> => {
    const found = await Promise.all(servers.map(addressesOf))
    const chosen = found.flatMap((addresses) => addresses.filter(mayBeAsked).slice(0, addressesPerServerMax))
    // Several names may resolve to the same address.
    const asked = new Map(chosen.map((server) => [keyOf(server), server]))
    const answers = await Promise.all([...asked.values()].map(askOne))
    return {
      samples: answers.filter((answer) => typeof answer === 'object'),
      isIncomplete: answers.includes(undefined) || found.some((addresses) => addresses.length === 0),
    }
  }
}

const keyOf = ({ address, port }: Address): string => `${address} ${port}`

function backoffAfter(kiss: Kiss | undefined, restMs: number): number {
  if (kiss === undefined) return restMs
  return kiss === 'RATE' ? backoffFactor * Math.max(restMs, hourMs) : Number.POSITIVE_INFINITY
}

async function addressesOf(server: NtpServer): Promise<Address[]> {
  const found = await lookup(server.host, { all: true }).catch(() => [])
  return found.map((address) => ({ ...server, ...address }))
}

/** Sends one query. The socket is connected, so the kernel drops packets from other senders. */
function ask(runtime: Runtime, server: Address): Promise<ClockSample | Kiss | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket(server.family === 6 ? 'udp6' : 'udp4')
    const request = ntpRequest(runtime.randomBytes(8))
    const finish = (answer?: ClockSample | Kiss) => {
      cancel()
      socket.removeAllListeners()
      socket.on('error', () => {})
      socket.close()
      resolve(answer)
    }
    const cancel = runtime.setTimer(answerMs, () => finish())
    socket.on('error', () => finish())
    socket.connect(server.port, server.address, () => {
      const sent = instantNow(runtime)
      socket.on('message', (packet) => {
        const times = { sentWallMs: sent.wallMs, tookMs: runtime.monotonicMs() - sent.monotonicMs }
        const answer = readNtpAnswer(packet, request, times) ?? readKiss(packet, request)
        if (answer !== undefined) finish(answer)
      })
      socket.send(request)
    })
  })
}
