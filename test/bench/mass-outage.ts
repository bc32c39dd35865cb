/**
 * `mass-outage`: 10,000 monitors of 400 customers fail in the same second, at one server and domain per
 * customer. Three simulated probes report that to a real coordinator. The figure is how long after the end of
 * the mass-outage hold the last customer's first alert reaches the SMS gateway.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { holdMs } from '../../coordinator/core/fleet/mass-outage-hold.ts'
import { addCustomers, addMonitors } from '../support/samples/large-installation.ts'
import { type Coordinator, startCoordinator } from './coordinator.ts'
import { againstGoal, type Row } from './report.ts'
import { enrolProbes, SimulatedProbe } from './simulated-probe.ts'

const size = { monitors: 10_000, customers: 400, resultsPerLocation: 0, pastIncidents: 0 }
/** Time for the assignments to reach the probes. */
const leadS = 60
const waitSMax = 900

export async function benchMassOutage(): Promise<Row> {
  const sms: { to: string; at: number }[] = []
  const gateway = createServer(({ url = '' }, response) => {
    const query = new URL(url, 'http://gateway').searchParams
    if (query.get('text')?.startsWith('DOWN')) sms.push({ to: query.get('to') ?? '', at: Date.now() })
    response.writeHead(204).end()
  })
  await once(gateway.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(gateway.address() as AddressInfo).port}/?to={to}&text={text}`
  const coordinator = await startCoordinator({
    MAILSCOUT_SMS_GATEWAYS: JSON.stringify([{ kind: 'http', url }]),
    MAILSCOUT_REFERENCES: 'echo@reference.example',
  })
  try {
    const { failedMs, probes } = await fail(coordinator)
    const reporting = setInterval(() => probes.map((probe) => probe.report()), 200)
    const firsts = () => [...Map.groupBy(sms, ({ to }) => to).values()].map(([first]) => first?.at ?? 0)
    const read = async () => {
      const [row] = await coordinator.admin<{ down: number; last_ms: number; hold_ms: number | null }[]>`
        select count(*) as down, max(down_at) as last_ms, (select since_at from fleet) as hold_ms
        from incidents where kind = 'down'`
      return row ?? { down: 0, last_ms: 0, hold_ms: null }
    }
    while (firsts().length < size.customers || (await read()).down < size.monitors) {
      if (Date.now() > failedMs + waitSMax * 1000)
        throw new Error(`only ${firsts().length} customers were alerted`)
      await pause(1000)
    }
    clearInterval(reporting)
    for (const probe of probes) probe.close()
    const { last_ms, hold_ms } = await read()
    if (hold_ms === null) throw new Error('there was no mass-outage hold')
    const afterS = (ms: number) => Math.round((ms - failedMs) / 1000)
    console.error('mass-outage:', {
      holdBeganS: afterS(hold_ms),
      allConfirmedS: afterS(last_ms),
      sms: sms.length,
    })
    return againstGoal(
      'mass-outage',
      (Math.max(...firsts()) - hold_ms - holdMs) / 1000,
      60,
      's',
      'after the hold',
    )
  } finally {
    gateway.closeAllConnections()
    gateway.close()
    await coordinator.stop()
  }
}

/** Every monitor's first location tests at the same moment, and is the first to fail. */
async function fail({ admin, port }: Coordinator) {
  const enrolled = await enrolProbes(admin, 3)
  await addCustomers(admin, size)
  await addMonitors(admin, size, Date.now())
  await admin`
    update monitors
    set target = jsonb_build_object('address', id || '@mail.' || customer_id || '.example')`
  const failedMs = Date.now() + leadS * 1000
  await admin`insert into contacts (customer_id, id, name) select id, id, 'On call' from escalation_policies`
  await admin`
    insert into contact_methods (customer_id, id, contact_id, kind, address)
    select id, id, id, 'sms', '+614' || 12000000 + row_number() over () from contacts`
  await admin`
    update escalation_policies
    set steps = jsonb_build_array(jsonb_build_object('after_s', 0, 'contact_ids', array[id]))`
  const monitors = await admin<{ id: string; server: number }[]>`
    select id, dense_rank() over (order by customer_id) as server from monitors`
  const probes = enrolled.map((probe) => new SimulatedProbe(probe, port))
  await Promise.all(probes.map(({ connected }) => connected))
  await admin`update monitors set epoch_at = ${failedMs}, assign_at = now(), hard_confirm_s = 0`
  await admin`update fleet set counted_at = null`
  while (Date.now() < failedMs - 10_000)
    await Promise.all([pause(200), ...probes.map((probe) => probe.report())])
  if (probes.some(({ assignments }) => assignments < size.monitors))
    throw new Error('the assignments took too long')
  await admin`vacuum analyze`
  await pause(failedMs + 1000 - Date.now())
  const servers = new Map(monitors.map(({ id, server }) => [id, `198.18.${server >> 8}.${server & 255}`]))
  for (const probe of probes) {
    probe.failAt(servers)
    probe.test(failedMs - 1000, failedMs + 1000)
  }
  return { failedMs, probes }
}
