/** From a probe's batch to the incident and its notifications, on a real database. */
import { pino } from 'pino'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { markForEvaluation } from '../../../coordinator/store/evaluation/evaluation-queue.ts'
import { evaluateNext } from '../../support/coordinator/queues.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

const lostAtSlot = { outcome: 'timeout', agoS: 1230 } as const
const lostRetest = { outcome: 'timeout', agoS: 600, cause: 'retest', attempt: 2 } as const

describe('from results to an incident', () => {
  test('a lost message starts a confirmation; two locations that agree open one incident with its alert, in one transaction', async () => {
    const monitor = await WatchedMonitor.create(own)
    await monitor.report('eu', [lostAtSlot])
    await monitor.evaluate()
    expect(await monitor.askedRegions()).toEqual(['ap', 'us'])
    expect((await monitor.state()).decision).toBe('suspected')

    await monitor.report('us', [{ outcome: 'timeout', agoS: 600, ...(await monitor.job('us')) }])
    await monitor.evaluate()
    expect(await monitor.incidents()).toEqual([])

    await monitor.report('eu', [lostRetest])
    await monitor.evaluate()
    const [incident] = await monitor.incidents()
    expect(incident).toMatchObject({ kind: 'down', resolved_at: null, since_at: monitor.startMs - 1230_000 })
    expect(incident?.cause).toMatchObject({
      facts: { code: 'nothing', timeout_s: 600 },
      outcome: 'timeout',
      place: 'accepted_then_lost',
      text: 'mail accepted, not back in 10 min',
    })
    expect(await monitor.events()).toEqual(['opened', 'paged', 'policy_exhausted'])
    const notifications = await monitor.pages()
    expect(notifications).toMatchObject([
      { kind: 'down', state: 'pending', address: '+61400000001', step: 0, round: 0 },
    ])
    expect(notifications[0]?.text).toMatch(
      /^DOWN Mail of Example \(customer\.example\): mail accepted, not back in 10 min\. Seen by 2 of 3 locations \(eu, us\)\. Since \d\d:\d\d UTC \d+ \w+\. Ack Code \w{4}$/,
    )
    expect((await monitor.state()).decision).toBe('down')
  })

  test.each([
    ['from the last passing test', 2900, true],
    ['from the first failing test, if tests had a gap before it', 3900, false],
  ])('missing results that turn out to be an outage are dated %s', async (_, agoS, isKept) => {
    const monitor = await WatchedMonitor.create(own, { regions: ['eu', 'us'], settings: { period_s: 1200 } })
    await monitor.sql`update assignments set assigned_at = now() - interval '1 day'
      where monitor_id = ${monitor.id}`
    await monitor.report('eu', [{ outcome: 'ok', agoS: agoS + 100, cause: 'open' }])
    await monitor.report('us', [{ outcome: 'ok', agoS, cause: 'open' }])
    await monitor.sql`update monitor_states set judge_at = now() where monitor_id = ${monitor.id}`
    await monitor.evaluate()
    expect(await monitor.incidents()).toMatchObject([{ kind: 'unconfirmed' }])
    await monitor.goDown()
    const [incident] = await monitor.incidents()
    expect(incident).toMatchObject({
      kind: 'down',
      last_good_at: isKept ? monitor.startMs - agoS * 1000 : null,
    })
  })

  test('the log shows the status change with the votes behind it', async () => {
    const lines: { votes: { region: string; vote: string }[]; to: string }[] = []
    const monitor = await WatchedMonitor.create(own, { regions: ['eu', 'us'] })
    monitor.context.logger = pino({ level: 'info' }, { write: (line) => lines.push(JSON.parse(line)) })
    await monitor.goDown()
    const down = lines.find(({ to }) => to === 'down')
    expect(down?.votes.map(({ region, vote }) => `${region} ${vote}`)).toEqual(['eu fail', 'us fail'])
  })

  test('repeated evaluation adds nothing', async () => {
    const monitor = await WatchedMonitor.create(own)
    await monitor.goDown()
    const before = [await monitor.events(), await monitor.pages(), await monitor.askedRegions()]
    for (let i = 0; i < 3; i++) {
      await own.database.system`update monitor_states set judge_at = now() where monitor_id = ${monitor.id}`
      expect(await monitor.evaluate()).toBe(1)
    }
    expect([await monitor.events(), await monitor.pages(), await monitor.askedRegions()]).toEqual(before)
    expect(await monitor.incidents()).toHaveLength(1)
  })

  test('an evaluation that cannot be committed alerts nobody', async () => {
    const monitor = await WatchedMonitor.create(own)
    await own.admin.unsafe(`
      create function full_disk() returns trigger language plpgsql as $$
        begin raise 'no space left on device'; end $$;
      create trigger full_disk before update
      on monitor_states for each row when (new.decision = 'down') execute function full_disk()`)
    await expect(monitor.goDown()).rejects.toThrow('no space left')
    expect([await monitor.incidents(), await monitor.pages()]).toEqual([[], []])
    await own.admin`drop function full_disk cascade`
    await monitor.passTime(60)
    await monitor.evaluate()
    expect(await monitor.pages()).toMatchObject([{ kind: 'down', step: 0 }])
  })

  test('two concurrent workers evaluate a monitor once', async () => {
    const monitor = await WatchedMonitor.create(own)
    await monitor.report('eu', [lostAtSlot])
    const other = { ...monitor.context, coordinatorId: newId() }
    const evaluated = await Promise.all([
      evaluateNext(monitor.context),
      evaluateNext(other),
      evaluateNext(monitor.context),
      evaluateNext(other),
    ])
    expect(evaluated.filter(Boolean)).toHaveLength(1)
    expect(await monitor.askedRegions()).toEqual(['ap', 'us'])
  })

  test('a failing evaluation does not block the others', async () => {
    const poisoned = await WatchedMonitor.create(own)
    const monitor = await WatchedMonitor.create(own)
    await own.admin`update monitor_states
      set state = '{"watched": true, "settled": null}', judge_at = now() - interval '1 hour'
      where monitor_id = ${poisoned.id}`
    await monitor.report('eu', [lostAtSlot])
    await expect(evaluateNext(monitor.context)).rejects.toThrow(TypeError)
    expect((await monitor.state()).decision).toBe('suspected')
    expect(await own.admin`select from failed_items where item = ${poisoned.id}`).toHaveLength(1)
    await own.admin`update monitor_states set judge_at = null where monitor_id = ${poisoned.id}`
  })

  test('a recovery resolves the incident and notifies those who were alerted', async () => {
    const monitor = await WatchedMonitor.create(own)
    const incidentId = await monitor.goDown()
    await own.admin`update pages set state = 'accepted' where incident_id = ${incidentId}`
    await monitor.recover()
    expect(await monitor.incidents()).toMatchObject([{ resolved_at: expect.any(Number) }])
    expect((await monitor.escalations()).map(({ progress }) => progress.next)).toEqual([undefined])
    expect(await monitor.pages()).toMatchObject([
      { kind: 'down' },
      { kind: 'resolved', text: expect.stringMatching(/^UP Mail of Example/) },
    ])
    expect(await monitor.state()).toMatchObject({ decision: 'up', quiet: true })
  })
})

describe('marking for evaluation', () => {
  test('passing results do not trigger the evaluation of a quiet monitor, but other results do', async () => {
    const monitor = await WatchedMonitor.create(own)
    await monitor.report('eu', [{ outcome: 'ok', agoS: 1230 }])
    expect(await monitor.evaluate()).toBe(0)
    await monitor.report('eu', [{ outcome: 'slow', agoS: 1230, tookS: 200 }])
    expect(await monitor.evaluate()).toBe(1)
  })

  test('an evaluation waits for a batch that is about to commit, even if its monitor is already due', async () => {
    const monitor = await WatchedMonitor.create(own)
    await monitor.report('eu', [lostAtSlot])
    const told = [{ customer_id: monitor.customerId, monitor_id: monitor.id }]
    await own.database.system.begin(async (sql) => {
      await markForEvaluation(sql, {
        probeId: monitor.probe('us').id,
        told,
        troubled: told,
        changed: told,
        unexpected: told,
        failures: [],
        returned: [],
        late: [],
        proved: false,
      })
      expect(await evaluateNext(monitor.context)).toBe(false)
    })
    expect(await evaluateNext(monitor.context)).toBe(true)
  })

  test("evidence of a probe's health releases the votes that waited for it", async () => {
    const monitor = await WatchedMonitor.create(own)
    const now = { agoS: 600, tookS: 599.5 }
    await monitor.report('eu', [{ outcome: 'timeout', ...now }], { controls: [] })
    await monitor.evaluate()
    expect((await monitor.state()).awaiting_proof).toEqual([monitor.probe('eu').id])
    await monitor.report('eu', [], { controls: [monitor.selfCheck(700)] })
    await monitor.evaluate()
    expect((await monitor.state()).awaiting_proof).toEqual([monitor.probe('eu').id])
    await monitor.report('eu', [], { controls: [monitor.selfCheck(60)] })
    await monitor.evaluate()
    expect((await monitor.state()).awaiting_proof).toEqual([])
  })

  test("a probe's other passes do not cause evaluations of a monitor that has never passed", async () => {
    const monitor = await WatchedMonitor.create(own, { watched: false, regions: ['eu'] })
    await monitor.report('eu', [{ outcome: 'refused', agoS: 1, tookS: 0.5 }], { controls: [] })
    await monitor.evaluate()
    await monitor.report('eu', [], { controls: [monitor.selfCheck(60)] })
    expect(
      await own.admin`select from monitor_states where monitor_id = ${monitor.id} and judge_at is null`,
    ).toHaveLength(1)
    expect(await monitor.state()).toMatchObject({ decision: 'pending', awaiting_proof: [] })
  })

  test('a reply from another mail domain shows that a probe is healthy, but one from the same domain does not', async () => {
    const monitor = await WatchedMonitor.create(own)
    const neighbour = await WatchedMonitor.create(own, {
      settings: { target: { address: 'other@CUSTOMER.example' } },
    })
    const elsewhere = await WatchedMonitor.create(own, {
      settings: { target: { address: 'scout@elsewhere.example' } },
    })
    const eu = monitor.probe('eu')
    const prove = async (other: WatchedMonitor) => {
      const passed = other.result({ outcome: 'ok', agoS: 1 })
      await own.admin`insert into jobs (customer_id, id, monitor_id, probe_id, cause, expires_at)
        values (${other.customerId}, ${passed.id}, ${other.id}, ${eu.id}, 'confirm', now())`
      await monitor.report(
        'eu',
        [{ ...passed, cause: 'job', job_id: passed.id, generation: null, slot: null, slot_at: null }],
        {
          controls: [],
        },
      )
      await monitor.evaluate()
    }
    await monitor.report('eu', [{ outcome: 'timeout', agoS: 600, tookS: 599.5, cause: 'open' }], {
      controls: [],
    })
    await monitor.evaluate()
    await prove(neighbour)
    expect((await monitor.state()).awaiting_proof).toEqual([eu.id])
    await prove(elsewhere)
    expect((await monitor.state()).awaiting_proof).toEqual([])
  })
})

describe('rejected and duplicate records', () => {
  test('a duplicate batch is inserted once, and gives the same evaluation', async () => {
    const monitor = await WatchedMonitor.create(own)
    const result = monitor.result(lostAtSlot)
    await monitor.report('eu', [result, result])
    await monitor.evaluate()
    await monitor.report('eu', [result])
    await monitor.evaluate()
    const [{ count } = { count: 0 }] = await own.admin<
      { count: number }[]
    >`select count(*) from results where monitor_id = ${monitor.id}`
    expect(count).toBe(1)
    expect(await monitor.askedRegions()).toEqual(['ap', 'us'])
  })

  test('a batch that cannot be written is not acknowledged', async () => {
    const monitor = await WatchedMonitor.create(own)
    await own.admin.unsafe(`
      create function full_disk() returns trigger language plpgsql as $$
        begin raise 'no space left on device'; end $$;
      create trigger full_disk before insert on full_results for each row execute function full_disk()`)
    const acknowledged = monitor.report('eu', [lostAtSlot])
    await expect(acknowledged).rejects.toThrow('no space left')
    await own.admin`drop function full_disk cascade`
  })

  test.each([
    [
      'a generation that it did not hold',
      (m: WatchedMonitor) => ({ ...m.result(lostAtSlot), generation: 2 }),
    ],
    ['a slot that starts at another time', (m: WatchedMonitor) => ({ ...m.result(lostAtSlot), slot: 99 })],
    [
      'a job that it was not given',
      (m: WatchedMonitor) => ({ ...m.result(lostRetest), cause: 'job' as const, job_id: newId() }),
    ],
    ['another monitor', (m: WatchedMonitor) => ({ ...m.result(lostAtSlot), monitor_id: newId() })],
  ])(
    'a result for %s is rejected with RESULT_FOREIGN, and the rest of the batch is accepted',
    async (_, foreign) => {
      const monitor = await WatchedMonitor.create(own)
      const strange = foreign(monitor)
      const refused = await monitor.report('eu', [strange, monitor.result({ outcome: 'ok', agoS: 1230 })])
      expect(refused).toMatchObject([{ id: strange.id, code: 'RESULT_FOREIGN' }])
      const rows = await own.admin`select id from results where monitor_id = ${monitor.id}`
      expect(rows).toHaveLength(1)
    },
  )

  test('a late or overdue report is rejected from a probe that never tested that monitor', async () => {
    const monitor = await WatchedMonitor.create(own)
    const stranger = await WatchedMonitor.create(own)
    const note = {
      test_id: newId(),
      monitor_id: monitor.id,
      started_at: monitor.startMs,
      at: monitor.startMs,
    }
    const refused = await stranger.report('eu', [], { overdues: [note] })
    expect(refused).toMatchObject([{ id: note.test_id, code: 'RESULT_FOREIGN' }])
  })
})

describe('clock differences', () => {
  test('a probe whose clock is known to be behind has its votes counted', async () => {
    const monitor = await WatchedMonitor.create(own)
    await monitor.report('eu', [lostAtSlot])
    await monitor.evaluate()
    // By its own clock, which is an hour behind, it tested long before the confirmation began.
    const behind = { clock_offset_ms: 3_600_000, outcome: 'timeout', agoS: 600 + 3600 } as const
    await monitor.report('us', [{ ...behind, ...(await monitor.job('us')) }], {
      controls: [monitor.selfCheck(0)],
    })
    await monitor.report('eu', [lostRetest])
    await monitor.evaluate()
    expect((await monitor.state()).decision).toBe('down')
  })

  test('a probe whose clock is ahead without its knowledge starts no confirmation in the future', async () => {
    const monitor = await WatchedMonitor.create(own)
    // By its own clock, which is 500 s ahead, the test in its report ends in 500 s.
    await monitor.report('eu', [{ outcome: 'timeout', agoS: 600 - 500, tookS: 600, cause: 'open' }])
    await monitor.evaluate()
    const [{ since } = { since: 0 }] = await own.admin<{ since: number }[]>`
      select (state->'suspicion'->>'since_ms')::float8 as since from monitor_states
      where monitor_id = ${monitor.id}`
    expect(since - (Date.now() - 600_000)).toBeGreaterThan(-10_000)
    expect(since - (Date.now() - 600_000)).toBeLessThan(10_000)
  })
})
