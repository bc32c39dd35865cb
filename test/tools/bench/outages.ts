import { EventEmitter, once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { startChild } from '../../../demo/child.ts'
import { freePort } from '../../../demo/free-port.ts'
import type { Coordinator } from './coordinator.ts'
import { isTiny, sized } from './size.ts'

const root = join(import.meta.dirname, '../../..')
/** Each fails once only, because a monitor that fails repeatedly counts as flapping. */
const servers = sized(80, 4)
export const outageEveryMs = 2000

export const benchLevel = {
  name: 'bench',
  vantages: 1,
  quorum: 1,
  period_min_s: 1,
  mode: 'seed',
  channels: [],
  sms_per_day: 0,
}
export const secret = `whsec_${Buffer.alloc(24, 'bench').toString('base64')}`

/** A customer entry for a configuration file. */
export const customerOf = ({ webhook }: Outages, name: string, monitors: object[], timeout_s: number) => ({
  name,
  service_level: benchLevel.name,
  contacts: [{ name: 'Hook', methods: [{ kind: 'webhook', address: webhook, secret }] }],
  escalation_policies: [{ name: 'Now', steps: [{ after_s: 0, contacts: ['Hook'] }] }],
  monitors: monitors.map((monitor) => ({ ...monitor, timeout_s, escalation_policy: 'Now' })),
})

export function watchedCustomer(outages: Outages, timeout_s: number) {
  const monitors = outages.targets.map(({ host }) => ({
    name: host,
    kind: 'smtp',
    target: { host, port: outages.port, tls: 'none' },
    period_s: 3,
    retest_wait_s: 1,
    hard_confirm_s: 0,
  }))
  return customerOf(outages, 'Watched', monitors, timeout_s)
}

export async function startProbe({ api, port, dataDir }: Coordinator, network: Record<string, string>) {
  const created = await api.post<{ enrolment_token: string }>('/v1/probes', { name: 'eu', region: 'eu' })
  const environment = {
    ...network,
    DATA_DIR: join(dataDir, 'probe'),
    PORT: '',
    MAILSCOUT_NTP: 'off',
    MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${port}/probe`,
    MAILSCOUT_ENROLMENT_TOKEN: created.enrolment_token,
  }
  const logFile = join(dataDir, 'probe.log')
  const probe = startChild({ name: 'probe', args: ['probe/main.ts'], root, environment, logFile })
  await probe.ready('probe ready')
  return probe
}

export type Outages = Awaited<ReturnType<typeof startOutages>>

export async function startOutages() {
  const events = new EventEmitter().setMaxListeners(servers)
  const receiver = createHttpServer(async (request, response) => {
    const [host] = /mx\d+\.watched\.example/.exec(JSON.stringify(await json(request))) ?? []
    events.emit(`alert ${host}`)
    response.writeHead(204).end()
  })
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  const port = await freePort()
  const broken = new Set<string>()
  // Use one domain: failures in several would make the probe suspect and wait for its self-check.
  const targets = Array.from({ length: servers }, (_, index) => ({
    host: `mx${index}.watched.example`,
    address: `127.0.1.${index + 1}`,
  }))
  const listeners = targets.map(({ host, address }) =>
    createServer((socket) => {
      socket.on('error', () => {})
      // Not 421, which is given minutes in case it is greylisting.
      if (broken.has(host)) return void socket.end('554 down\r\n', () => events.emit(`failure ${host}`))
      socket.write('220 ready\r\n')
      socket.on('data', (line) =>
        socket.write(String(line).startsWith('QUIT') ? '221 bye\r\n' : '250 ok\r\n'),
      )
    }).listen(port, address),
  )
  const unused = [...targets]
  const fail = async (): Promise<number> => {
    const host = unused.pop()?.host
    if (host === undefined) throw new Error('all servers have failed once: the work takes far too long')
    const signal = AbortSignal.timeout(120_000)
    broken.add(host)
    await once(events, `failure ${host}`, { signal })
    const failedMs = performance.now()
    await once(events, `alert ${host}`, { signal })
    broken.delete(host)
    return performance.now() - failedMs
  }
  return {
    targets,
    port,
    webhook: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`,
    async during(work: () => Promise<unknown>, everyMs = outageEveryMs) {
      const delays = [fail()]
      const timer = isTiny ? undefined : setInterval(() => delays.push(fail()), everyMs)
      const startedMs = performance.now()
      await work().finally(() => clearInterval(timer))
      const tookMs = performance.now() - startedMs
      return { tookMs, delayMs: Math.max(...(await Promise.all(delays))) }
    },
    stop() {
      for (const server of [receiver, ...listeners]) server.close()
    },
  }
}
