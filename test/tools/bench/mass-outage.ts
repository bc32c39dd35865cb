/**
 * Thousands of monitors fail in the same second, 25 of each customer. All times count from the failure, and
 * include the 31 s after which the first location re-tests.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { massOutageHoldMs } from '../../../coordinator/core/alerting/mass-outage-hold.ts'
import { only } from '../../../coordinator/store/db/listing.ts'
import { countOpenIncidents, type Scene, until, withScene } from './outage-scene.ts'
import { againstGoal, median, type Row } from './report.ts'
import { sized } from './size.ts'

const monitorsPerCustomer = sized(25, 2)
const usualMonitors = sized(10_000, 12)
/** The tiny size is too small for a hold, which `mass-outage` waits for already. */
const hugeMonitors = sized(100_000, 8)
const waitSMax = 1800
/** Low enough for slow cores, because the moment of the failure is fixed before the assignments are made. */
const assignedPerS = 450
const sinceFailure = 'after the failure'

export const sizeOf = (monitors: number) => ({ monitors, customers: monitors / monitorsPerCustomer })

/** When other customers' monitors fail, from the mass outage. The first does so while all is quiet. */
const unrelatedS = sized([-35, 1, 3, 6, 10, 15], [-1, 1])

/** `mass-outage`: each customer has its own server, so the alerts are held. */
export async function benchMassOutage(): Promise<Row[]> {
  const { firstS, lastS, unrelatedDelayS, alertedS } = await withScene(sizeOf(usualMonitors), failAndHold)
  return [
    againstGoal('mass-outage-first', firstS, 40, 's', sinceFailure),
    againstGoal('mass-outage-all', lastS, 60, 's', sinceFailure),
    againstGoal('mass-outage-unrelated', unrelatedDelayS, 3, 's', 'later than while idle'),
    againstGoal('mass-outage', alertedS, 60, 's', 'after the hold'),
  ]
}

async function failAndHold(scene: Scene) {
  const { failedMs, firstS, lastS, unrelated } = await failAll(scene, { others: unrelatedS })
  const [idleS = 0, ...meanwhileS] = unrelated
  const lastAlertMs = await awaitAlerts(scene)
  const { since_at } = only(await scene.admin<{ since_at: number | null }[]>`select since_at from fleet`)
  if (since_at === null) throw new Error('there was no mass-outage hold')
  const heldCount = [...scene.alertedMs.values()].filter((atMs) => atMs >= since_at + massOutageHoldMs).length
  const figures = {
    firstS,
    lastS,
    unrelatedDelayS: Math.max(...meanwhileS) - idleS,
    alertedS: (lastAlertMs - since_at - massOutageHoldMs) / 1000,
  }
  console.error('mass-outage:', { ...figures, holdBeganS: (since_at - failedMs) / 1000, heldCount })
  await scene.printWork('until all are alerted')
  return figures
}

/** The time from the first to the last confirmation varies by a factor of two. */
const providerRuns = sized(3, 1)

/** `provider-outage`: all are at one server, so nothing is held. In the last run, the server recovers. */
export async function benchProviderOutage(): Promise<Row[]> {
  const lastsS: number[] = []
  const alertsS: number[] = []
  let recoveredS = Number.NaN
  for (let run = 1; run <= providerRuns; run++)
    await withScene(sizeOf(usualMonitors), async (scene) => {
      const { firstS, lastS, alertedS } = await failProvider(scene)
      console.error('provider-outage:', { firstS, lastS, alertedS })
      await scene.printWork('until all are alerted')
      lastsS.push(lastS)
      alertsS.push(alertedS)
      if (run === providerRuns) recoveredS = await recover(scene)
    })
  return [
    { ...againstGoal('provider-outage', median(lastsS), 60, 's', sinceFailure), runs: providerRuns },
    { ...againstGoal('provider-outage-alerts', median(alertsS), 75, 's', sinceFailure), runs: providerRuns },
    againstGoal('provider-recovery', recoveredS, 60, 's', 'after the recovery'),
  ]
}

/** Fails all monitors at one server, and returns when alerting has nothing left to do. */
export async function failProvider(scene: Scene, onFailure = async () => {}) {
  const { failedMs, firstS, lastS } = await failAll(scene, { isOneServer: true, onFailure })
  const alertedS = ((await awaitAlerts(scene)) - failedMs) / 1000
  await until('the alerting', waitSMax, async () => {
    return (await scene.admin`select from alert_reviews where due_at <= now() limit 1`).length === 0
  })
  return { firstS, lastS, alertedS }
}

/** Returns the seconds until the last incident is resolved. */
async function recover(scene: Scene): Promise<number> {
  const { admin, probes } = scene
  scene.fail([])
  const recoveredMs = Date.now()
  for (const probe of probes) probe.testFailing()
  await until('the recovery', waitSMax, async () => (await countOpenIncidents(admin)) === 0)
  await scene.printWork('recovery')
  const { last_ms } = only(await admin<{ last_ms: number }[]>`select max(resolved_at) last_ms from incidents`)
  return (last_ms - recoveredMs) / 1000
}

/** `huge-outage`: ten times as many as in `mass-outage`. */
export async function benchHugeOutage(): Promise<Row[]> {
  const { lastS, longestWaitS, peakMb } = await withScene(sizeOf(hugeMonitors), async (scene) => {
    const { firstS, lastS } = await failAll(scene)
    const waitsS = await awaitAlertWaits(scene)
    const figures = { firstS, lastS, longestWaitS: Math.max(...waitsS), peakMb: scene.peakMb() }
    console.error('huge-outage:', { ...figures, medianWaitS: median(waitsS) })
    await scene.printWork('until all are alerted')
    return figures
  })
  return [
    againstGoal('huge-outage', lastS, 600, 's', sinceFailure),
    againstGoal('huge-outage-alerts', longestWaitS, 60, 's', 'after the confirmation or the hold'),
    againstGoal('huge-outage-memory', peakMb, 1000, 'MB', 'at the peak'),
  ]
}

/**
 * Every monitor's first location tests at the same moment. `others`: one monitor of an additional customer
 * fails at each of these seconds. Returns when all are confirmed.
 */
async function failAll(
  scene: Scene,
  { isOneServer = false, others = [] as number[], onFailure = async () => {} } = {},
) {
  const { admin } = scene
  const otherIds = await addUnrelated(scene, others.length)
  const monitors = await admin<{ id: string; server: number }[]>`
    select id, dense_rank() over (order by customer_id) as server from monitors`
  const leadS = 8 + monitors.length / assignedPerS - Math.min(0, ...others)
  const failedMs = Date.now() + Math.round(leadS) * 1000
  await admin`update monitors set epoch_at = ${failedMs}`
  for (const [n, id] of otherIds.entries())
    await admin`update monitors set epoch_at = ${failedMs + (others[n] ?? 0) * 1000} where id = ${id}`
  await scene.start()
  scene.fail(isOneServer ? monitors.map(({ id }) => ({ id, server: 1 })) : monitors)
  const spareMs = failedMs + Math.min(0, ...others) * 1000 - Date.now()
  if (spareMs < 0) throw new Error('the assignments took too long')
  await pause(failedMs - Date.now())
  await onFailure()
  await until('the confirmation', waitSMax, async () => (await countOpenIncidents(admin)) >= monitors.length)
  const confirmed = await admin<{ id: string; after_s: number }[]>`
    select m.id, extract(epoch from i.down_at - m.epoch_at)::float8 as after_s
    from incidents i join monitors m on m.id = i.monitor_id where i.kind = 'down' order by after_s`
  const ofOutage = confirmed.filter(({ id }) => !otherIds.includes(id))
  return {
    failedMs,
    firstS: ofOutage[0]?.after_s ?? Number.NaN,
    lastS: ofOutage.at(-1)?.after_s ?? Number.NaN,
    unrelated: otherIds.map((other) => confirmed.find(({ id }) => id === other)?.after_s ?? Number.NaN),
  }
}

/** Copies a monitor to each of `count` new customers. They alert nobody. */
async function addUnrelated({ admin }: Scene, count: number): Promise<string[]> {
  const ids = Array.from({ length: count }, () => crypto.randomUUID())
  const columnsOf = async (table: string) => {
    const rows = await admin<{ name: string }[]>`
      select column_name as name from information_schema.columns
      where table_schema = 'public' and table_name = ${table} and is_generated = 'NEVER'`
    return rows.map(({ name }) => `"${name}"`).join()
  }
  for (const table of ['customers', 'monitors', 'monitor_states']) {
    const columns = admin.unsafe(await columnsOf(table))
    for (const id of ids) {
      const target = { address: `scout@${id}.example` }
      const unique = { id, customer_id: id, monitor_id: id, name: id, report_tag: id }
      const own = { ...unique, target, escalation_policy_id: null }
      await admin`
        insert into ${admin(table)} (${columns}) select ${columns}
        from jsonb_populate_record((select one from ${admin(table)} one limit 1), ${admin.json(own)})`
    }
  }
  return ids
}

/** Returns when the last customer's first alert arrived. */
async function awaitAlerts({ admin, alertedMs }: Scene): Promise<number> {
  const { count } = only(await admin<{ count: number }[]>`select count(*) from contact_methods`)
  await until('the alerts', waitSMax, () => alertedMs.size >= count)
  return Math.max(...alertedMs.values())
}

/** For each customer, from its first confirmation or the end of the hold until its first alert. */
async function awaitAlertWaits(scene: Scene): Promise<number[]> {
  await awaitAlerts(scene)
  const customers = await scene.admin<{ address: string; free_ms: number }[]>`
    select address, greatest(
      (select min(down_at) from incidents where customer_id = c.customer_id),
      (select since_at + ${massOutageHoldMs} * interval '1 millisecond' from fleet)) as free_ms
    from contact_methods c`
  return customers.map(
    ({ address, free_ms }) => ((scene.alertedMs.get(address) ?? Number.NaN) - free_ms) / 1000,
  )
}
