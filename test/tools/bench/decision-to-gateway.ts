/**
 * Measures from the start of the alerting transaction until the SMS gateway or webhook receives the request.
 * A real coordinator runs an escalation step every 50 ms. The baseline is the minimum for any sender: one
 * commit with a NOTIFY, and one request on a new connection.
 */
import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { type Coordinator, startCoordinator } from './coordinator.ts'
import { until } from './outage-scene.ts'
import { median, type Row } from './report.ts'
import { sized } from './size.ts'
import { countingSettings, forEachOf, printCostliest, readWork, startCounting } from './work-counts.ts'

const decisions = sized(260, 4)
const everyMs = 50
const warmUp = sized(40, 2)
const hangingContacts = 10
const methodsEach = 10
const waitSMax = 120

const nowMs = (): number => performance.timeOrigin + performance.now()
const p99 = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.ceil(values.length * 0.99) - 1] ?? Number.NaN

export async function benchDecisionToGateway(): Promise<Row[]> {
  const arrivedMs = new Map<string, number>()
  const server = createServer(({ url = '', headers }, response) => {
    if (url.startsWith('/hang')) return
    const id = headers['webhook-id'] ?? new URL(url, 'http://gateway').searchParams.get('id')
    arrivedMs.set(String(id), nowMs())
    response.writeHead(204).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const coordinator = await startCoordinator(
    {
      MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
      MAILSCOUT_SMS_GATEWAYS: JSON.stringify([
        { kind: 'http', url: `${origin}/?id={reference}&to={to}&text={text}` },
      ]),
    },
    { postgres: countingSettings },
  )
  try {
    await startCounting(coordinator.admin)
    const { alerting, hanging } = await setUp(coordinator, origin)
    const measure = async (count: number, round: number, monitorIds: string[] = []) => {
      await until('the last round', waitSMax, () => isSettled(coordinator))
      const expected = arrivedMs.size + 2 * count
      await decide(coordinator, [...monitorIds, ...alerting.slice(0, count)], round)
      const read = () => coordinator.admin<{ id: string; created_ms: number }[]>`
        select p.id, (extract(epoch from p.created_at) * 1000)::float8 as created_ms
        from pages p join incidents i on i.id = p.incident_id
        where p.round = ${round} and i.monitor_id <> ${hanging}`
      await until('the messages', waitSMax, () => arrivedMs.size >= expected)
      return (await read()).map(({ id, created_ms }) => (arrivedMs.get(id) ?? Number.NaN) - created_ms)
    }
    await measure(warmUp, 0)
    await coordinator.admin`select counts.pg_stat_statements_reset()`
    const before = await readWork(coordinator.admin)
    const alone = await measure(decisions, 1)
    const work = forEachOf(decisions, await readWork(coordinator.admin, before))
    console.error(`decision-to-gateway, median: ${median(alone).toFixed(1)} ms`)
    console.error(`decision-to-gateway, for each decision: ${JSON.stringify(work)}`)
    await printCostliest(coordinator.admin)
    const floor = await measureFloor(coordinator, origin)
    // Runs long enough to include the hanging destinations' first attempts, timeouts and retries.
    const beside = await measure(decisions, 2, [hanging])
    const row = (name: string, ours: number, mostMs: number, goal = `${mostMs} ms`): Row => ({
      row: name,
      ours,
      floor,
      ratio: ours / floor,
      unit: 'ms',
      runs: 1,
      goal: `under ${goal} at p99`,
      met: ours < mostMs,
    })
    return [
      row('decision-to-gateway', p99(alone), 5 * floor, 'five times the floor'),
      row('… while 100 others hang', p99(beside), 1000),
    ]
  } finally {
    server.closeAllConnections()
    server.close()
    await coordinator.stop()
  }
}

/** Uses one customer, so that the hanging destinations also compete for its share. */
async function setUp({ api, admin }: Coordinator, origin: string) {
  type Made = { id: string }
  const customer = await api.post<Made>('/v1/customers', { name: 'Bench', service_level: 'standard' })
  await admin`update service_levels set monitors_max = null`
  const make = async (path: string, body: object) =>
    (await api.post<Made>(`/v1/${path}`, { customer_id: customer.id, ...body })).id
  const monitorsFor = async (contacts: object[][], count: number) => {
    const contact_ids: string[] = []
    for (const methods of contacts) contact_ids.push(await make('contacts', { name: 'Ann', methods }))
    const policy = await make('escalation-policies', { name: 'Now', steps: [{ after_s: 0, contact_ids }] })
    const ids: string[] = []
    for (let index = 0; index < count; index++) {
      const target = { address: `scout@${contacts.length}-${index}.example` }
      ids.push(
        await make('monitors', { name: 'Mail', kind: 'roundtrip', target, escalation_policy_id: policy }),
      )
    }
    return ids
  }
  const silent = Array.from({ length: hangingContacts }, (_, contact) =>
    Array.from({ length: methodsEach }, (_, method) => ({
      kind: 'webhook',
      address: `${origin}/hang/${contact}/${method}`,
    })),
  )
  const [hanging = ''] = await monitorsFor(silent, 1)
  const methods = [
    { kind: 'sms', address: '+61412345678' },
    { kind: 'webhook', address: `${origin}/events` },
  ]
  const alerting = await monitorsFor([methods], decisions)
  for (const [index, monitorId] of [hanging, ...alerting].entries())
    await admin`
      insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, down_at, cause,
        vantages)
      values (${customer.id}, ${uuidv7(systemRuntime)}, ${monitorId}, ${String(index)}, 'down', now(), now(),
        now(), ${admin.json({ text: 'no connection', facts: { code: 'no_connection' } })}, '[]')`
  await admin`
    insert into escalations (customer_id, subject_id, owner_id, monitor_id, held)
    select customer_id, id, customer_id, monitor_id, false from incidents`
  return { alerting, hanging }
}

/** Until then, the engine could overwrite what `decide` stores. */
async function isSettled({ admin }: Coordinator): Promise<boolean> {
  const work = await admin`
    select from pages where state in ('pending', 'sending')
    union all select from alert_reviews where due_at <= now()`
  return work.length === 0
}

/** Makes the first step of each monitor's incident due, one after the other. */
async function decide({ admin }: Coordinator, monitorIds: string[], round: number): Promise<void> {
  const step = { step: 0, round }
  const progress = { screened: 'down', last: { ...step, taken_ms: 0 }, hastened: step }
  await admin`
    with due as (
      update escalations set progress = progress || ${admin.json(progress)}, is_live = true
      from unnest(${monitorIds}::uuid[]) with ordinality as due (id, place)
      where monitor_id = due.id returning customer_id, subject_id, place)
    insert into alert_reviews (customer_id, owner_id, subject_id, due_at)
    select customer_id, customer_id, subject_id, now() + (1500 + place * ${everyMs}) * interval '1 ms'
    from due`
}

async function measureFloor({ admin }: Coordinator, origin: string): Promise<number> {
  await admin`create table floor (id int)`
  const timesMs: number[] = []
  for (let index = 0; index < decisions; index++) {
    const startedMs = nowMs()
    await admin`with one as (insert into floor values (${index})) select pg_notify('floor', '')`
    const [response] = await once(
      request(`${origin}/?id=floor`, { method: 'POST', agent: false }).end(),
      'response',
    )
    timesMs.push(nowMs() - startedMs)
    response.resume()
  }
  return p99(timesMs)
}
