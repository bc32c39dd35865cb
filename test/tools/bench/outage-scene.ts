/** A real coordinator with many monitors, three simulated probes and an SMS gateway, ready for an outage. */

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { addPastWeeks } from '../../support/samples/past-weeks.ts'
import { type Coordinator, startCoordinator } from './coordinator.ts'
import { addOutageData } from './outage-data.ts'
import { loadAssignments, SimulatedProbe, startTesting } from './simulated-probe.ts'
import {
  countingSettings,
  forEachOf,
  printCostliest,
  readWork,
  startCounting,
  type Work,
} from './work-counts.ts'

export type Scene = {
  coordinator: Coordinator
  admin: Sql
  probes: SimulatedProbe[]
  /** By phone, when its first alert arrived. */
  alertedMs: Map<string, number>
  /** Assigns the monitors as they are now, and lets the probes test them. */
  start(): Promise<void>
  /** From now on, only these monitors fail, each at the server with its number. */
  fail(servers: readonly { id: string; server: number }[]): void
  peakMb(): number
  /** Prints the work for each monitor since the start or the last call. */
  printWork(title: string): Promise<void>
}

/** The results have as many partitions as in an old installation. */
export async function withScene<T>(
  size: Parameters<typeof addOutageData>[1],
  play: (scene: Scene) => Promise<T>,
): Promise<T> {
  const alertedMs = new Map<string, number>()
  const gateway = createServer(({ url = '' }, response) => {
    const query = new URL(url, 'http://gateway').searchParams
    const to = query.get('to') ?? ''
    if (query.get('text')?.startsWith('DOWN') && !alertedMs.has(to)) alertedMs.set(to, Date.now())
    response.writeHead(204).end()
  })
  await once(gateway.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(gateway.address() as AddressInfo).port}/?to={to}&text={text}`
  const settings = {
    MAILSCOUT_SMS_GATEWAYS: JSON.stringify([{ kind: 'http', url }]),
    MAILSCOUT_REFERENCES: 'echo@reference.example',
    // The default, because a shorter margin makes the safety net check more often.
    MAILSCOUT_SILENCE_MARGIN_S: '900',
  }
  const coordinator = await startCoordinator(settings, { postgres: countingSettings })
  const { admin, port, pid } = coordinator
  const probes: SimulatedProbe[] = []
  let stopTesting = () => {}
  let before: Work | undefined
  try {
    const enrolled = await addOutageData(admin, size)
    await addPastWeeks(admin)
    await startCounting(admin)
    await admin`vacuum analyze`
    await admin`checkpoint`
    return await play({
      coordinator,
      admin,
      probes,
      alertedMs,
      async start() {
        await loadAssignments(admin)
        await admin`update fleet set counted_at = null`
        await admin`vacuum analyze customers, monitors, monitor_states, assignments`
        await admin`checkpoint`
        probes.push(...enrolled.map((probe) => new SimulatedProbe(probe, port)))
        await until('the assignments', 120, () => probes.every((one) => one.assignments >= size.monitors))
        stopTesting = startTesting(probes, 200)
        await admin`select counts.pg_stat_statements_reset()`
        before = await readWork(admin)
      },
      async printWork(title) {
        const work = forEachOf(size.monitors, await readWork(admin, before))
        console.error(`${title}, for each monitor: ${JSON.stringify(work)}`)
        await printCostliest(admin)
        before = await readWork(admin)
      },
      fail(servers) {
        const addresses = new Map(servers.map(({ id, server: n }) => [id, `198.18.${n >> 8}.${n & 255}`]))
        for (const probe of probes) probe.failAt(addresses)
      },
      peakMb: () => Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1000,
    })
  } finally {
    stopTesting()
    for (const probe of probes) probe.close()
    gateway.closeAllConnections()
    gateway.close()
    await coordinator.stop()
  }
}

export async function until(what: string, secondsMax: number, isDone: () => boolean | Promise<boolean>) {
  const endMs = Date.now() + secondsMax * 1000
  for (let askedMs = Date.now(); !(await isDone()); askedMs = Date.now()) {
    if (Date.now() > endMs) throw new Error(`${what} took more than ${secondsMax} s`)
    // Asking must not take the database's time from what is measured.
    await pause(Math.max(1000, 50 * (Date.now() - askedMs)))
  }
}

export async function countOpenIncidents(sql: Sql): Promise<number> {
  const [row] = await sql<{ count: number }[]>`
    select count(*) from incidents where resolved_at is null and kind = 'down'`
  return row?.count ?? 0
}
