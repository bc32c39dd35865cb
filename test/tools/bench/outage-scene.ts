/** A real coordinator with many monitors, simulated probes and an SMS gateway, ready for an outage. */

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { only } from '../../../coordinator/store/db/listing.ts'
import { addPastPartitions, addPastWeeks } from '../../support/samples/past-weeks.ts'
import { type Coordinator, startCoordinator } from './coordinator.ts'
import { addOutageData } from './outage-data.ts'
import { loadAssignments, SimulatedProbe, startTesting } from './simulated-probe.ts'
import {
  countingSettings,
  forEachOf,
  printCostliest,
  readWork,
  secondName,
  startCounting,
  type Work,
} from './work-counts.ts'

/** `alerts`: how many it has sent. */
type Member = { port: number; cpuMs(): number; probes: SimulatedProbe[]; alerts: number }

export type Scene = {
  coordinator: Coordinator
  /** The first coordinator, and any second one. The probes are divided among them. */
  members: Member[]
  admin: Sql
  probes: SimulatedProbe[]
  /** By phone, when its first alert arrived. */
  alertedMs: Map<string, number>
  /** Assigns the monitors as they are now, and lets new probes test them and report every `everyMs`. */
  start(everyMs?: number): Promise<void>
  /** From now on, only these monitors fail, each at the server with its number. */
  fail(servers: readonly { id: string; server: number }[]): void
  peakMb(): number
  /** Prints the work for each monitor since the start or the last call. */
  printWork(title: string): Promise<void>
}

/** The results have as many partitions as in an old installation. */
export async function withScene<T>(
  size: Parameters<typeof addOutageData>[1] & { hasSecondCoordinator?: boolean },
  play: (scene: Scene) => Promise<T>,
  settings: Record<string, string> = {},
): Promise<T> {
  const alertedMs = new Map<string, number>()
  const members: Member[] = []
  const gateway = createServer(({ url = '' }, response) => {
    const query = new URL(url, 'http://gateway').searchParams
    const to = query.get('to') ?? ''
    const sender = members[Number(query.get('by'))]
    if (sender && query.get('text')?.startsWith('DOWN')) {
      sender.alerts += 1
      alertedMs.getOrInsert(to, Date.now())
    }
    response.writeHead(204).end()
  })
  await once(gateway.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(gateway.address() as AddressInfo).port}/?to={to}&text={text}`
  const settingsOf = (member: number) => ({
    MAILSCOUT_SMS_GATEWAYS: JSON.stringify([{ kind: 'http', url: `${url}&by=${member}` }]),
    MAILSCOUT_REFERENCES: 'echo@reference.example',
    // The default, because a shorter margin makes the safety net check more often.
    MAILSCOUT_SILENCE_MARGIN_S: '900',
    ...settings,
  })
  const coordinator = await startCoordinator(settingsOf(0), { postgres: countingSettings })
  const { admin, pid } = coordinator
  let second: Awaited<ReturnType<Coordinator['startAnother']>> | undefined
  const probes: SimulatedProbe[] = []
  let stopTesting = () => {}
  let before: Work | undefined
  const disconnect = () => {
    stopTesting()
    for (const probe of probes.splice(0)) probe.close()
  }
  try {
    if (size.hasSecondCoordinator) second = await coordinator.startAnother(secondName, settingsOf(1))
    for (const { port, cpuMs } of second ? [coordinator, second] : [coordinator])
      members.push({ port, cpuMs, probes: [], alerts: 0 })
    // Once there are monitors, the coordinator's reads can keep a new partition from getting its lock.
    await addPastPartitions(admin)
    const enrolled = await addOutageData(admin, size)
    await addPastWeeks(admin)
    await startCounting(admin)
    await admin`vacuum analyze`
    await admin`checkpoint`
    return await play({
      coordinator,
      members,
      admin,
      probes,
      alertedMs,
      async start(everyMs = 200) {
        const groups = Math.ceil(enrolled.length / 3)
        disconnect()
        await admin`delete from assignments`
        await loadAssignments(admin, groups)
        await admin`update fleet set counted_at = null`
        await admin`vacuum analyze customers, monitors, monitor_states, assignments`
        await admin`checkpoint`
        for (const [place, member] of members.entries()) {
          const its = enrolled.filter((_, n) => n % members.length === place)
          member.probes = its.map((probe) => new SimulatedProbe(probe, member.port))
          probes.push(...member.probes)
        }
        const { count } = only(await admin<{ count: number }[]>`select count(*) from assignments`)
        const held = () => probes.reduce((sum, { assignments }) => sum + assignments, 0)
        await until('the assignments', 120, () => held() >= count)
        stopTesting = startTesting(probes, everyMs)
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
    disconnect()
    gateway.closeAllConnections()
    gateway.close()
    await Promise.resolve(second?.stop()).finally(coordinator.stop)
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
