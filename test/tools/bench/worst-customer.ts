/**
 * `worst-customer`: one customer at all limits (worst-data.ts) makes every request (worst-requests.ts), while
 * another customer's servers fail (outages.ts). The same at a tenth of the size shows how each request grows.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { type Coordinator, startCoordinator } from './coordinator.ts'
import { partsMb } from './memory.ts'
import { benchLevel, startOutages, startProbe, watchedCustomer } from './outages.ts'
import { againstGoal, type Row } from './report.ts'
import { isTiny, sized } from './size.ts'
import { addWorstCustomer, openIncidents, startAlerts } from './worst-data.ts'
import { type Request, requestsOf } from './worst-requests.ts'

const outageEveryMs = 15_000
/** How long the worst customer's alerts are sent before that customer is deleted. */
const stormMs = sized(60_000, 0)
/** Reading the memory of all processes takes a core for a good part of a second. */
const sampleEveryMs = 3000
/** Shorter times vary too much for a ratio. */
const noiseMs = 25
/** The least that gives whole numbers, and an escalation step five different rotas. */
const tinyScale = 0.03

type Timed = { name: string; status: number; ms: number; stallMs: number }

const lineOf = ({ name, status, ms, stallMs }: Timed) =>
  `${status} ${name}: ${ms.toFixed()} ms, stall ${stallMs.toFixed()} ms`

export async function benchWorstCustomer(): Promise<Row[]> {
  const small = await measure(sized(0.1, tinyScale))
  const usual = new Map(small.timed.map(({ name, ms }) => [name, ms]))
  const { timed, idleMs, delayMs, peakMb, nodeMb } = isTiny ? small : await measure(1)
  const rows = timed.map((one) => ({ ...one, growth: one.ms / Math.max(noiseMs, usual.get(one.name) ?? 0) }))
  for (const row of rows) if (row.growth > 8) console.error(`${lineOf(row)}, ${row.growth.toFixed(1)} times`)
  const most = (key: 'stallMs' | 'growth') => Math.max(...rows.map((row) => row[key]))
  return [
    againstGoal('worst-customer', most('stallMs'), 250, 'ms', `longest stall in ${rows.length} requests`),
    {
      row: '… slowest alert',
      ours: delayMs,
      floor: idleMs,
      ratio: delayMs / idleMs,
      unit: 'ms',
      runs: 1,
      goal: 'at most 1000 ms more than while idle',
      met: delayMs <= idleMs + 1000,
    },
    againstGoal('… memory', nodeMb, 1000, 'MB', 'at the peak, for the coordinator and its workers'),
    againstGoal('… with PostgreSQL', peakMb, 1000, 'MB', 'at the peak'),
    againstGoal('… growth', most('growth'), 12, 'times', 'as long at ten times the size'),
  ]
}

async function measure(scale: number) {
  const dns = await dnsServer({})
  const outages = await startOutages()
  const sink = createServer((request, response) =>
    request.resume().on('end', () => response.writeHead(204).end()),
  )
  await once(sink.listen(0, '127.0.0.1'), 'listening')
  for (const { host, address } of outages.targets) dns.zone[host] = { A: [address] }
  const network = { MAILSCOUT_DNS: dns.address, MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8' }
  const coordinator = await startCoordinator(network)
  const { admin, api } = coordinator
  const customer = await addWorstCustomer(
    coordinator,
    scale,
    `http://127.0.0.1:${(sink.address() as AddressInfo).port}/`,
  )
  const probe = await startProbe(coordinator, network)
  let peakMb = 0
  let nodeMb = 0
  const sampling = setInterval(() => {
    const { node, postgres } = partsMb(coordinator.pid)
    peakMb = Math.max(peakMb, node + postgres)
    nodeMb = Math.max(nodeMb, node)
  }, sampleEveryMs)
  try {
    await api.post('/v1/config/apply', {
      service_levels: [benchLevel],
      customers: [watchedCustomer(outages, 10)],
    })
    // The other probes exist only as rows, so the real one must be among each monitor's locations.
    await admin`
      update monitors set vantages = (select count(*) from probes), generation = generation + 1, assign_at = now()
      where customer_id <> ${customer.id}`
    const pending = () => admin`
      select from monitor_states where decision <> 'up' and customer_id <> ${customer.id}`
    while ((await pending()).length > 0) await pause(500)
    await openIncidents(coordinator, customer.id, scale)
    const { first, last } = await requestsOf(coordinator, customer, scale)
    if (!isTiny) await settle(coordinator)
    const idleMs = (await outages.during(() => pause(sized(2 * outageEveryMs, 0)))).delayMs
    const timed: Timed[] = []
    await coordinator.stallMs()
    const { delayMs } = await outages.during(async () => {
      const make = async (request: Request) => {
        const one = await time(coordinator, request, customer.key)
        timed.push(one)
        if (one.ms > 1000 || one.stallMs > 100 || one.status >= 500)
          console.error(`${scale}: ${lineOf(one)}, peaks ${nodeMb.toFixed()} and ${peakMb.toFixed()} MB`)
      }
      for (const request of first) await make(request)
      await startAlerts(coordinator, customer.id)
      await pause(stormMs)
      for (const request of last) {
        await make(request)
        // Pausing is refused until the suspension has been lifted from all monitors.
        if (request.url.endsWith('/unsuspend'))
          while ((await admin`select from customer_actions`).length > 0) await pause(500)
      }
    }, outageEveryMs)
    return { timed, idleMs, delayMs, peakMb, nodeMb }
  } finally {
    clearInterval(sampling)
    await probe.stop()
    await coordinator.stop()
    for (const close of [() => sink.close(), outages.stop, dns.close]) close()
  }
}

/** Waits for the minutes of assignment and evaluation that follow a bulk load. */
async function settle({ cpuMs }: Coordinator): Promise<void> {
  for (let rounds = 0, usedMs = Number.POSITIVE_INFINITY; usedMs > 1500 && rounds < 24; rounds++) {
    const beforeMs = cpuMs()
    await pause(5000)
    usedMs = cpuMs() - beforeMs
  }
}

/**
 * Times a request, with the operator's key if the customer's is not allowed. A quick, uncached read counts
 * the faster of two runs. A worker is started first, because its startup time does not depend on size.
 */
async function time(
  coordinator: Coordinator,
  { name, method, url, body }: Request,
  key: string,
): Promise<Timed> {
  const text = body === undefined ? null : JSON.stringify(body)
  const ask = async (bearer: string) => {
    const headers = {
      authorization: `Bearer ${bearer}`,
      ...(text !== null && { 'content-type': 'application/json' }),
    }
    const startedMs = performance.now()
    const response = await fetch(`http://127.0.0.1:${coordinator.port}${url}`, {
      method,
      headers,
      body: text,
    })
    await (response.headers.get('content-type')?.includes('event-stream')
      ? response.body?.cancel()
      : response.bytes())
    return { status: response.status, ms: performance.now() - startedMs, bearer }
  }
  await coordinator.api.get('/v1/audit-log?limit=1')
  let first = await ask(key)
  if (first.status === 403) first = await ask(coordinator.key)
  const isRepeated = method === 'GET' && first.ms < 2000 && !/^\/(status|metrics)/.test(url)
  const ms = isRepeated ? Math.min(first.ms, (await ask(first.bearer)).ms) : first.ms
  return { name, status: first.status, ms, stallMs: await coordinator.stallMs() }
}
