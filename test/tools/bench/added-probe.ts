/**
 * A second probe joins every monitor of an installation, which changes all their intervals and quorums. Single
 * monitors fail before and meanwhile.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { only } from '../../../coordinator/store/db/listing.ts'
import { type Scene, until, withScene } from './outage-scene.ts'
import { againstGoal, type Row } from './report.ts'
import { enrolProbes, SimulatedProbe, startTesting } from './simulated-probe.ts'
import { sized } from './size.ts'

const monitors = sized(10_000, 12)
const waitSMax = 1800
/** From the new probe's start. The first is alerted while all is quiet. */
const failuresS = sized([-40, 1, 15, 30, 60, 90, 120, 150, 180, 240, 300], [-5, 1])
/** Until the coordinator has reviewed the loaded monitors once. */
const leadS = sized(270, 30)

export async function benchAddedProbe(): Promise<Row[]> {
  const size = { monitors, customers: monitors / sized(25, 2), probes: 1 }
  const { settledS, delayS } = await withScene(size, addProbe)
  return [
    againstGoal('added-probe', settledS, 900, 's', 'until all have settled'),
    againstGoal('added-probe-alerts', delayS, 3, 's', 'later than while idle'),
  ]
}

async function addProbe(scene: Scene) {
  const { admin, coordinator } = scene
  const addedMs = Date.now() + leadS * 1000
  const failing = await prepareMonitors(scene, addedMs)
  await scene.start()
  const failures = failInTurn(scene, failing)
  await pause(addedMs - Date.now())
  await scene.printWork('before')
  const probe = new SimulatedProbe(only(await enrolProbes(admin, 1, 1)), coordinator.port)
  scene.probes.push(probe)
  const stopTesting = startTesting([probe], 200)
  try {
    await until('the new probe', waitSMax, () => probe.assignments >= monitors - failing.length)
    const settledS = (Date.now() - addedMs) / 1000
    await scene.printWork('until all have settled')
    await failures
    await until('the alerts', 120, () => failing.every(({ phone }) => scene.alertedMs.has(phone)))
    const [idleS = 0, ...meanwhileS] = failing.map(
      ({ phone, atMs }) => ((scene.alertedMs.get(phone) ?? Number.NaN) - atMs) / 1000,
    )
    console.error('added-probe:', { settledS, idleS, meanwhileS, alerts: scene.alertedMs.size })
    return { settledS, delayS: Math.max(...meanwhileS) - idleS }
  } finally {
    stopTesting()
  }
}

type Failing = { id: string; phone: string; atMs: number; server: number }

/** The monitors that will fail belong to different customers, and keep one location. */
async function prepareMonitors({ admin }: Scene, addedMs: number): Promise<Failing[]> {
  await admin`
    update monitors set vantages = 1, quorum = 1, locations = 1, counted_probes = array(select id from probes),
      wanted_period_s = period_s`
  const chosen = await admin<{ id: string; phone: string }[]>`
    select distinct on (customer_id) m.id, c.address as phone
    from monitors m join contact_methods c using (customer_id) limit ${failuresS.length}`
  const failing = chosen.map((one, n) => ({ ...one, server: n, atMs: addedMs + (failuresS[n] ?? 0) * 1000 }))
  for (const { id, atMs } of failing)
    await admin`update monitors set epoch_at = ${atMs}, wish = wish || '{"vantages": 1}' where id = ${id}`
  return failing
}

async function failInTurn(scene: Scene, failing: readonly Failing[]): Promise<void> {
  for (const [n, { atMs }] of failing.entries()) {
    await pause(atMs - 500 - Date.now())
    scene.fail(failing.slice(0, n + 1))
  }
}
