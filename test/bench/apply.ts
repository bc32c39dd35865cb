/**
 * `mailscout apply` with 10,000 monitors: created, then all changed, then partly deleted. Meanwhile a real
 * probe checks SMTP servers that fail one after the other. An alert's delay runs from the first failed
 * connection, through the re-test a second later, until the webhook has it. The floor is the same while idle.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { stringify } from 'yaml'
import { startChild } from '../../bin/trial-child.ts'
import { movedOrDeletedMax } from '../../coordinator/manage/config/execute.ts'
import { dnsServer } from '../support/dns-server.ts'
import { freePort } from '../support/free-port.ts'
import { type Coordinator, startCoordinator } from './coordinator.ts'
import { againstGoal, type Row } from './report.ts'

const root = join(import.meta.dirname, '../..')
const customers = 100
const monitorsEach = 100
/** Each fails once only, because a monitor that fails repeatedly counts as flapping. */
const servers = 80
const outageEveryMs = 2000
const extraDelayMsMax = 5000

export async function benchApply(): Promise<Row[]> {
  const dns = await dnsServer({})
  const network = { MAILSCOUT_DNS: dns.address, MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8' }
  const coordinator = await startCoordinator(network)
  const outages = await startOutages()
  for (const { host, address } of outages.targets) dns.zone[host] = { A: [address] }
  const probe = await startProbe(coordinator, network)
  const file = join(coordinator.dataDir, 'config.yaml')
  const env = { MAILSCOUT_URL: `http://127.0.0.1:${coordinator.port}`, MAILSCOUT_KEY: coordinator.key }
  const command = async (...words: string[]) => {
    const options = { cwd: root, env, maxBuffer: 2 ** 26 }
    return (await promisify(execFile)(process.execPath, ['bin/cli.ts', ...words], options)).stdout
  }
  const write = (config: object) => writeFileSync(file, stringify(config, { aliasDuplicateObjects: false }))
  const exportAndApply = async (): Promise<Row> => {
    const startedMs = performance.now()
    writeFileSync(file, await command('export'))
    assert.match(await command('apply', file, '--prune'), /^No changes/)
    return againstGoal('export, then apply', (performance.now() - startedMs) / 1000, 60, 's', 'for both')
  }
  try {
    write(configOf(outages, 0, 10))
    await command('apply', file)
    const pending = () => coordinator.admin`select from monitor_states where decision <> 'up'`
    while ((await pending()).length > 0) await pause(500)
    const floor = (await outages.during(() => pause(5 * outageEveryMs))).delayMs
    const measure = async (name: string, config: object, ...options: string[]): Promise<Row[]> => {
      write(config)
      const { tookMs, delayMs: ours } = await outages.during(() => command('apply', file, ...options))
      const goal = `at most ${extraDelayMsMax} ms more than while idle`
      const met = ours <= floor + extraDelayMsMax
      return [
        againstGoal(name, tookMs / 1000, 60, 's', 'for the whole command'),
        { row: '… slowest alert', ours, floor, ratio: ours / floor, goal, met, unit: 'ms', runs: 1 },
      ]
    }
    const remaining = monitorsEach - movedOrDeletedMax / customers
    return [
      ...(await measure('apply', configOf(outages, monitorsEach, 10))),
      ...(await measure('apply, all changed', configOf(outages, monitorsEach, 12))),
      ...(await measure(`apply, ${movedOrDeletedMax} deleted`, configOf(outages, remaining, 12), '--prune')),
      await exportAndApply(),
    ]
  } finally {
    await probe.stop()
    await coordinator.stop()
    outages.stop()
    dns.close()
  }
}

async function startProbe({ api, port, dataDir }: Coordinator, network: Record<string, string>) {
  const created = await api.post<{ enrolment_token: string }>('/v1/probes', { name: 'eu', region: 'eu' })
  const environment = {
    ...{ ...network, DATA_DIR: join(dataDir, 'probe'), PORT: '', MAILSCOUT_NTP: 'off' },
    MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${port}/probe`,
    MAILSCOUT_ENROLMENT_TOKEN: created.enrolment_token,
  }
  const logFile = join(dataDir, 'probe.log')
  const probe = startChild({ name: 'probe', args: ['probe/main.ts'], root, environment, logFile })
  await probe.ready('probe ready')
  return probe
}

/** `timeout_s` is set on every monitor, also on those that are failing meanwhile. */
function configOf({ targets, port, webhook }: Outages, count: number, timeout_s: number): object {
  const secret = `whsec_${Buffer.alloc(24, 'bench').toString('base64')}`
  const customer = (name: string, monitors: object[]) => ({
    ...{ name, service_level: 'bench' },
    contacts: [{ name: 'Hook', methods: [{ kind: 'webhook', address: webhook, secret }] }],
    escalation_policies: [{ name: 'Now', steps: [{ after_s: 0, contacts: ['Hook'] }] }],
    monitors: monitors.map((monitor) => ({ ...monitor, timeout_s, escalation_policy: 'Now' })),
  })
  const watched = targets.map(({ host }) => ({
    ...{ name: host, kind: 'smtp', target: { host, port, tls: 'none' } },
    ...{ period_s: 3, retest_wait_s: 1, hard_confirm_s: 0 },
  }))
  const bulk = (place: number) =>
    Array.from({ length: count }, (_, index) => {
      const domain = `d${index}.c${place}.example`
      const ofKind =
        index % 2 === 0
          ? { kind: 'roundtrip', target: { address: `scout@${domain}` } }
          : { kind: 'imap', target: { host: `imap.${domain}`, auth: { user: 'scout', password: domain } } }
      return { name: domain, ...ofKind, period_s: 86_400, slow_s: 5 }
    })
  const level = { vantages: 1, quorum: 1, period_min_s: 1, mode: 'seed', channels: [], sms_per_day: 0 }
  const others = Array.from({ length: count && customers }, (_, place) => customer(`C${place}`, bulk(place)))
  return {
    service_levels: [{ name: 'bench', ...level }],
    customers: [customer('Watched', watched), ...others],
  }
}

type Outages = Awaited<ReturnType<typeof startOutages>>

async function startOutages() {
  const events = new EventEmitter().setMaxListeners(servers)
  const receiver = createHttpServer(async (request, response) => {
    const [host] = /mx\d+\.watched\.example/.exec(JSON.stringify(await json(request))) ?? []
    events.emit(`alert ${host}`)
    response.writeHead(204).end()
  })
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  const port = await freePort()
  const broken = new Set<string>()
  // In one domain: failures of several would cast doubt on the probe, and wait for its self-check.
  const targets = Array.from({ length: servers }, (_, index) => ({
    host: `mx${index}.watched.example`,
    address: `127.0.1.${index + 1}`,
  }))
  const listeners = targets.map(({ host, address }) =>
    createServer((socket) => {
      socket.on('error', () => {})
      if (broken.has(host)) return void socket.end('421 down\r\n', () => events.emit(`failure ${host}`))
      socket.write('220 ready\r\n')
      socket.on('data', (line) =>
        socket.write(String(line).startsWith('QUIT') ? '221 bye\r\n' : '250 ok\r\n'),
      )
    }).listen(port, address),
  )
  const unused = [...targets]
  const fail = async (): Promise<number> => {
    const host = unused.pop()?.host
    if (host === undefined) throw new Error('all servers have failed once: the apply takes far too long')
    const signal = AbortSignal.timeout(120_000)
    broken.add(host)
    await once(events, `failure ${host}`, { signal })
    const failedMs = performance.now()
    await once(events, `alert ${host}`, { signal })
    broken.delete(host)
    return performance.now() - failedMs
  }
  return {
    ...{ targets, port, webhook: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/` },
    async during(work: () => Promise<unknown>) {
      const delays = [fail()]
      const timer = setInterval(() => delays.push(fail()), outageEveryMs)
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
