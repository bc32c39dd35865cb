/** Many monitors are due at once: they share statements, and none waits for another. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import { EvaluationRounds, monitorsAtOnce, othersMin } from '../../../coordinator/flow/evaluation/rounds.ts'
import type { Sql, SqlPool } from '../../../coordinator/store/db/connection.ts'
import { whenSent } from '../../../coordinator/store/db/driver/deadlines.ts'
import { readMonitors } from '../../../coordinator/store/evaluation/evaluation.ts'
import { loadEvidence } from '../../../coordinator/store/evaluation/evidence.ts'
import { evaluateNext } from '../../support/coordinator/queues.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

const regions = ['eu', 'us', 'ap']
const lostAtSlot = { outcome: 'timeout', agoS: 1230 } as const

/** Of different customers, on the same probes. */
async function createMonitors(count: number): Promise<[WatchedMonitor, ...WatchedMonitor[]]> {
  const first = await WatchedMonitor.create(own)
  const probes = regions.map((region) => first.probe(region))
  const others = []
  while (others.length < count - 1) others.push(await WatchedMonitor.create(own, { probes }))
  return [first, ...others]
}

async function failAgain(monitor: WatchedMonitor, mx = 'mx.example'): Promise<void> {
  const lost = { outcome: 'timeout', agoS: 600, detail: { mx } } as const
  await monitor.report('eu', [{ ...lost, cause: 'retest', attempt: 2 }])
  await monitor.report('us', [{ ...lost, ...(await monitor.job('us')) }])
}

const decisionsOf = (monitors: WatchedMonitor[]) =>
  Promise.all(monitors.map(async (monitor) => (await monitor.state()).decision))

/** Evaluates one batch, and returns how many statements its transaction sent. */
async function countStatements(context: DatabaseContext): Promise<number> {
  let count = 0
  const counting = (sql: Sql): Sql =>
    new Proxy(sql, { apply: (...call) => whenSent(Reflect.apply(...call), () => count++) })
  const begin: SqlPool['begin'] = (work) => own.database.system.begin((sql) => work(counting(sql) as never))
  const system = new Proxy(own.database.system, {
    get: (pool, name) => (name === 'begin' ? begin : Reflect.get(pool, name)),
  })
  expect(await evaluateNext({ ...context, database: { ...context.database, system } })).toBe(true)
  return count
}

test('an outage of four monitors takes as many statements as that of one, and each gets its own incident', async () => {
  const outageOf = async (count: number) => {
    const monitors = await createMonitors(count)
    const [{ context }] = monitors
    for (const monitor of monitors) await monitor.report('eu', [lostAtSlot])
    const suspecting = await countStatements(context)
    for (const monitor of monitors) await failAgain(monitor, `${monitor.id}.example`)
    const opening = await countStatements(context)
    for (const monitor of monitors)
      for (const region of regions)
        await monitor.report(region, [{ outcome: 'ok', agoS: -60, tookS: 0, cause: 'open' }])
    const resolving = await countStatements(context)
    for (const monitor of monitors) {
      const server_name = `${monitor.id}.example`
      expect(await monitor.incidents()).toMatchObject([
        { server_name: null, first_pass_at: expect.any(Number) },
      ])
      expect(JSON.stringify(await monitor.incidents())).toContain(server_name)
      expect(await monitor.events()).toEqual(['opened', 'resolved'])
    }
    return [suspecting, opening, resolving]
  }
  expect(await outageOf(4)).toEqual(await outageOf(1))
})

test("a monitor's evidence does not depend on the others in its batch", async () => {
  const monitors = await createMonitors(3)
  const [lost, refused] = monitors
  await lost.report('eu', [lostAtSlot], { controls: [] })
  await refused?.report('eu', [{ outcome: 'refused', agoS: 4830, tookS: 1 }], { controls: [] })
  // Only about the first one's test. It would cast doubt on the older test too.
  await lost.report('eu', [], { controls: [{ ...lost.selfCheck(1000), outcome: 'refused' }] })
  await own.database.system.begin(async (sql) => {
    const keys = monitors.map(({ customerId, id }) => ({ customer_id: customerId, monitor_id: id }))
    const claimed = await readMonitors(sql, keys)
    const alone = await Promise.all(claimed.map((monitor) => loadEvidence(sql, [monitor])))
    expect(await loadEvidence(sql, claimed)).toEqual(alone.flat())
  })
})

describe('the rest of a batch goes on', () => {
  test.each(['monitors', 'incidents'])('while a row in %s is locked', async (table) => {
    const monitors = await createMonitors(2)
    const [locked] = monitors
    await locked.goDown()
    await locked.report('eu', [{ outcome: 'ok', agoS: -60, tookS: 0, cause: 'open' }])
    await locked.report('us', [{ outcome: 'ok', agoS: -60, tookS: 0, cause: 'open' }])
    await monitors[1]?.report('eu', [lostAtSlot])
    await own.admin.begin(async (sql) => {
      await sql`select from ${sql(table)} where customer_id = ${locked.customerId} for update`
      expect(await evaluateNext(locked.context)).toBe(true)
      expect(await evaluateNext(locked.context)).toBe(false)
      expect(await decisionsOf(monitors)).toEqual(['down', 'suspected'])
    })
    await locked.evaluate()
    expect(await decisionsOf(monitors)).toEqual(['partial', 'suspected'])
  })

  test("if the database rejects one monitor's effects, and that one is postponed", async () => {
    const monitors = await createMonitors(3)
    const [rejected] = monitors
    for (const monitor of monitors) await monitor.report('eu', [lostAtSlot])
    await own.admin.unsafe(`alter table jobs add constraint odd check (monitor_id <> '${rejected.id}')`)
    await expect(evaluateNext(rejected.context)).rejects.toThrow('odd')
    await own.admin`update failed_items set retry_at = now() + interval '1 minute'`
    await own.admin`alter table jobs drop constraint odd`
    expect(await decisionsOf(monitors)).toEqual(['up', 'suspected', 'suspected'])
    expect(await monitors[1]?.askedRegions()).toEqual(['ap', 'us'])
    expect(await evaluateNext(rejected.context)).toBe(false)
    await rejected.passTime(60)
    await rejected.evaluate()
    expect((await rejected.state()).decision).toBe('suspected')
  })
})

test('a result for a monitor that is being evaluated is stored at once, and evaluated afterwards', async () => {
  const monitor = await WatchedMonitor.create(own)
  await own.admin.begin(async (sql) => {
    await sql`select from monitor_states where monitor_id = ${monitor.id} for update`
    expect(await monitor.report('eu', [{ outcome: 'refused', agoS: 1, tookS: 0, cause: 'open' }])).toEqual([])
    expect(await evaluateNext(monitor.context)).toBe(false)
  })
  expect(await monitor.evaluate()).toBe(1)
  expect((await monitor.state()).decision).toBe('suspected')
  expect(await own.admin`select from evaluation_requests`).toHaveLength(0)
})

test('confirmations go before older first failures, which still get a part of every batch', async () => {
  const monitor = await WatchedMonitor.create(own)
  await copyMonitor(own.admin, monitor.id, 4 * monitorsAtOnce)
  const copies = await own.admin<{ monitor_id: string; decision: string }[]>`
    update monitor_states s set decision = case when n % 2 = 0 then 'suspected' else 'up' end,
      judge_at = now() - (1 + n % 2) * interval '1 second'
    from (select id, row_number() over () as n from monitors where customer_id = ${monitor.customerId}) m
    where s.monitor_id = m.id returning monitor_id, decision`
  const suspected = new Set(
    copies.flatMap(({ monitor_id, decision }) => (decision === 'up' ? [] : monitor_id)),
  )
  const rounds = new EvaluationRounds()
  await rounds.refill(monitor.sql)
  for (const batch of [rounds.take(), rounds.take()]) {
    expect(batch).toHaveLength(monitorsAtOnce)
    expect(batch.filter(({ monitor_id }) => !suspected.has(monitor_id))).toHaveLength(othersMin)
  }
})

describe('in a long outage', () => {
  const failure = (agoS: number) => ({ outcome: 'refused', agoS, tookS: 0, cause: 'open' }) as const

  /** Every location has failed a test of its own since the incident opened. */
  async function steadilyDown(failing = regions): Promise<WatchedMonitor> {
    const monitor = await WatchedMonitor.create(own)
    await monitor.goDown()
    for (const region of failing) await monitor.report(region, [failure(-10)])
    await monitor.evaluate()
    return monitor
  }

  test('another failure needs no evaluation until the votes would be stale, but a pass does', async () => {
    const monitor = await steadilyDown()
    await monitor.report('eu', [failure(-20)])
    expect(await monitor.evaluate()).toBe(0)
    expect((await monitor.state()).judge_at).toBeGreaterThan(monitor.startMs + 3_600_000)
    await monitor.report('eu', [{ outcome: 'ok', agoS: -30, tookS: 0, cause: 'open' }])
    expect(await monitor.evaluate()).toBe(1)
    expect(await monitor.state()).toMatchObject({ decision: 'down', quiet: false })
    await monitor.recover()
    expect((await monitor.state()).decision).toBe('up')
  })

  test.each(['blocked', 'not_run'] as const)('a result that is %s is evaluated', async (outcome) => {
    const monitor = await steadilyDown()
    await monitor.report('eu', [{ ...failure(-20), outcome }])
    expect(await monitor.evaluate()).toBe(1)
  })

  test('a location that has no vote is still asked at the incident interval', async () => {
    const monitor = await steadilyDown(['eu', 'us'])
    const { quiet, judge_at } = await monitor.state()
    expect(quiet).toBe(false)
    expect(judge_at).toBeLessThanOrEqual(Date.now() + 300_000)
  })
})
