/**
 * The evidence that an evaluation loads about a monitor's locations. PostgreSQL and the simulator's model
 * must agree. Times are minutes before the start of the test.
 */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import type {
  Confirmation,
  LocationEvidence,
  MonitorState,
} from '../../../coordinator/core/evaluation/evidence.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import {
  type EvidenceGround,
  postgresEvidence,
  type Region,
  simulatedEvidence,
  standby,
} from '../../support/evaluation/evidence-grounds.ts'
import { decidingStep } from '../../support/evaluation/steps.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

describe.each([
  ['PostgreSQL', () => postgresEvidence(own)],
  ['the simulator', simulatedEvidence],
])('the evidence on %s', (_name, make) => {
  let ground: EvidenceGround
  beforeEach(async () => {
    ground = await make()
  })

  const ago = (ms: number | null): number | null =>
    ms === null ? null : Math.round((ground.startMs - ms) / 6000) / 10
  /**
   * Rounds times that depend on when a result was ingested, because the clock advances between statements on
   * a busy machine.
   */
  const about = (ms: number | null): number | null =>
    ms === null ? null : Math.round((ground.startMs - ms) / 60_000)
  const location = async (region: Region, state: Partial<MonitorState> = {}): Promise<LocationEvidence> => {
    const { locations } = await ground.evidence(state)
    const found = locations.find(({ probe_id }) => probe_id === ground.probeId(region))
    if (found === undefined) throw new Error(`${region} is no vantage`)
    return found
  }
  const confirmation = (
    agoMin: number,
    substitutes: Confirmation['substitutes'] = {},
  ): Partial<MonitorState> => {
    const since_ms = ground.startMs - agoMin * 60_000
    const first = { first_test_id: 'first', first_probe_id: ground.probeId('eu') }
    return { suspicion: { ...first, since_ms, deadline_ms: since_ms, asked: {}, substitutes } }
  }
  const startsOf = async (region: Region, state: Partial<MonitorState> = {}) =>
    (await location(region, state)).tests.map(({ started_ms }) => ago(started_ms))

  describe('a location', () => {
    test('is a probe that is assigned the monitor, with its failure domain', async () => {
      const { locations } = await ground.evidence()
      expect(locations.map(({ region }) => region).sort()).toEqual(['ap', 'eu', 'us'])
      const { assigned_ms, slot_started_ms: _, connected_ms, ...eu } = await location('eu')
      expect(eu).toEqual({
        probe_id: ground.probeId('eu'),
        region: 'eu',
        domain: { region: 'eu', asn: null, return_domain: 'eu.probe.example' },
        planned: true,
        lost: false,
        tests: [],
        overdue: [],
        passed_ms: null,
        address_since_ms: null,
        joined_ms: expect.any(Number),
        monitors_held: eu.monitors_held,
      })
      expect([about(assigned_ms), about(connected_ms)]).toEqual(
        [0, 0].map((minutes) => expect.closeTo(minutes, 0)),
      )
    })

    test('is offline a minute after it was last seen, and has the time of its last connect', async () => {
      await ground.hear('eu', { connectedMin: 30, heardMin: 0.1 })
      await ground.hear('us', { connectedMin: 40, heardMin: 1.1 })
      const eu = await location('eu')
      const us = await location('us')
      expect([eu.lost, us.lost]).toEqual([false, true])
      expect([ago(eu.connected_ms), ago(us.connected_ms)]).toEqual([30, 40])
    })

    test.each([
      { lacksMin: 0, agoMin: 20.5 },
      { lacksMin: 15, agoMin: 5.5 },
      { lacksMin: -15, agoMin: 35.5 },
      { lacksMin: 30, agoMin: 50.5 },
    ])(
      'whose clock is $lacksMin min behind began its last slot $agoMin min ago',
      async ({ lacksMin, agoMin }) => {
        await ground.knowClock('eu', lacksMin)
        expect(ago((await location('eu')).slot_started_ms)).toBe(agoMin)
      },
    )

    test('that substitutes for an offline one is not planned, and has no slots', async () => {
      const lost = ground.probeId('us')
      const substitute = ground.probeId(standby)
      const seated = await location(standby, confirmation(5, { [lost]: substitute }))
      expect(seated).toMatchObject({ planned: false, lost: false, slot_started_ms: null, tests: [] })
      expect(about(seated.assigned_ms)).toBeCloseTo(0, 0)
    })
  })

  test('if a location is offline, the pool lists the connected probes that are not yet locations', async () => {
    await ground.hear('us', { connectedMin: 40, heardMin: 2 })
    const pool = async (state = {}) => (await ground.evidence(state)).pool
    const domain = { region: standby, asn: null, return_domain: `${standby}.probe.example` }
    expect(await pool()).toEqual([{ probe_id: ground.probeId(standby), domain }])
    expect(await pool(confirmation(5, { [ground.probeId('us')]: ground.probeId(standby) }))).toEqual([])
    await ground.hear(standby, { connectedMin: 40, heardMin: 0.8 })
    expect(await pool()).toEqual([])
  })

  describe('the tests of a location', () => {
    const many = (fromMin: number, count: number, outcome: 'ok' | 'slow' | 'refused' = 'ok') =>
      Array.from({ length: count }, (_, index) => ({
        outcome,
        agoMin: fromMin - index,
        tookMin: 0.1,
      }))

    test('the newest five are loaded, newest first', async () => {
      await ground.tell('eu', { tests: many(300, 8) })
      expect(await startsOf('eu', { decision: 'slow' })).toEqual([293, 294, 295, 296, 297])
      expect(await startsOf('us')).toEqual([])
    })

    test('while it is up, none is older than the last pass before any test that may be unevaluated', async () => {
      await ground.tell('eu', { tests: [...many(20, 5), ...many(12, 2)] })
      expect(await startsOf('eu', { decision: 'up' })).toEqual([11, 12, 16])
    })

    test('all since one interval and five minutes before the confirmation began are loaded, up to sixty', async () => {
      await ground.tell('eu', { tests: many(300, 100, 'slow') })
      expect(await startsOf('eu', confirmation(230))).toEqual(
        Array.from({ length: 60 }, (_, index) => 201 + index),
      )
      expect((await startsOf('eu', confirmation(150))).at(-1)).toBe(215)
      const incident = {
        since_ms: ground.startMs - 160 * 60_000,
        kind: 'unconfirmed' as const,
        opened_ms: 0,
        asked_ms: 0,
      }
      const both = { ...confirmation(150), incident }
      expect((await startsOf('eu', both)).at(-1)).toBe(225)
      // In an outage, tests that old are stale, so only the newest five are left.
      expect(await startsOf('eu', { incident: { ...incident, kind: 'down' } })).toHaveLength(5)
    })

    test('in a confirmation, none is older than the last pass before it', async () => {
      await ground.tell('eu', { tests: [...many(20, 10), ...many(3, 2, 'refused')] })
      expect(await startsOf('eu', confirmation(3))).toEqual([2, 3, 11])
    })

    test('with delayed results, none is older than the last pass five minutes before them', async () => {
      await ground.tell('eu', { tests: [...many(60, 10), ...many(45, 2)] })
      await ground.tell('us', { tests: many(48, 1, 'refused') })
      expect(await startsOf('eu', { decision: 'up' })).toEqual([44, 45, 51, 52, 53, 54])
      expect(await startsOf('eu', confirmation(48))).toEqual([44, 45, 51, 52, 53, 54])
    })

    test('passing and failing tests are loaded with their cause and end time', async () => {
      await ground.tell('eu', {
        tests: [
          { outcome: 'timeout', agoMin: 30, tookMin: 10 },
          { outcome: 'slow', agoMin: 15, tookMin: 5, cause: 'retest' },
        ],
      })
      const told = (await location('eu')).tests.map(
        ({ id: _, started_ms, finished_ms, steps: __, reported_ms: ___, ...fact }) => ({
          ...fact,
          ran: [ago(started_ms), ago(finished_ms)],
        }),
      )
      const health = { first_test_id: null, stage: null }
      expect(told).toEqual([
        { outcome: 'slow', cause: 'retest', attempt: 2, ran: [15, 10], ...health },
        { outcome: 'timeout', cause: 'open', attempt: 1, ran: [30, 20], ...health },
      ])
    })

    test('each is corrected by the clock offset that its probe knew', async () => {
      await ground.tell('eu', {
        tests: [
          { outcome: 'ok', agoMin: 40, offsetMin: 20 },
          { outcome: 'ok', agoMin: 10, offsetMin: -20 },
        ],
      })
      expect(await startsOf('eu')).toEqual([20, 30])
    })

    test("one whose probe does not know its clock offset is corrected from the batch's sealing time", async () => {
      await ground.tell('eu', { tests: [{ outcome: 'refused', agoMin: 49 }] }, 9)
      expect((await location('eu')).tests.map(({ started_ms }) => about(started_ms))).toEqual([40])
    })

    test('none ends after it was reported', async () => {
      await ground.tell('eu', { tests: [{ outcome: 'timeout', agoMin: 20, tookMin: 10, offsetMin: 30 }] })
      const [told] = (await location('eu')).tests
      expect([about(told?.started_ms ?? null), about(told?.finished_ms ?? null)]).toEqual([
        expect.closeTo(10, 0),
        expect.closeTo(0, 0),
      ])
    })

    test('none starts before its job was created', async () => {
      const jobId = await ground.giveJob('eu', 20)
      await ground.tell('eu', { tests: [{ outcome: 'ok', agoMin: 25, jobId, offsetMin: 1 }] })
      expect(await startsOf('eu')).toEqual([20])
    })

    test('after a fast clock is corrected, the newest are still found among the old ones', async () => {
      const old = Array.from({ length: 6 }, (_, index) => ({
        outcome: 'ok' as const,
        agoMin: -2 - index,
        offsetMin: -60,
      }))
      await ground.tell('eu', { tests: old })
      await ground.tell('eu', { tests: [{ outcome: 'timeout', agoMin: 1.5, offsetMin: 0 }] })
      expect(await startsOf('eu')).toEqual([1.5, 53, 54, 55, 56, 57])
    })
  })

  describe('the self-checks around a failing test', () => {
    const failing = { outcome: 'timeout' as const, agoMin: 30, tookMin: 10 }
    const health = async () => decidingStep((await location('eu')).tests[0]?.steps)

    test.each([
      { what: 'nothing', trips: [], says: 'inbox unknown none' },
      {
        what: 'a self-check that passed',
        trips: [{ agoMin: 25, outcome: 'ok' as const }],
        says: 'inbox works reference',
      },
      {
        what: 'a self-check that passed long after',
        trips: [{ agoMin: 5, outcome: 'ok' as const }],
        says: 'inbox works pass_elsewhere',
      },
      {
        what: 'a self-check that passed before',
        trips: [{ agoMin: 31, outcome: 'ok' as const }],
        says: 'inbox unknown none',
      },
      {
        what: 'a self-check that was lost',
        trips: [{ agoMin: 25, outcome: 'timeout' as const }],
        says: 'inbox broken reference',
      },
      {
        what: "a self-check answered from the customer's own domain",
        trips: [{ agoMin: 25, outcome: 'ok' as const, reference: 'echo@customer.example' }],
        says: 'inbox unknown none',
      },
      {
        what: 'one of two that were sent together',
        trips: [
          { agoMin: 25, outcome: 'timeout' as const },
          { agoMin: 25, outcome: 'ok' as const, reference: 'echo@second.example' },
        ],
        says: 'inbox works reference',
      },
    ])('$what', async ({ trips, says }) => {
      await ground.tell('eu', { tests: [failing], trips })
      expect(await health()).toEqual(says)
    })

    test('those reported in a later batch count as well', async () => {
      await ground.tell('eu', { tests: [failing] })
      await ground.tell('eu', { trips: [{ agoMin: 15, outcome: 'ok' }] })
      expect(await health()).toEqual('inbox works pass_elsewhere')
    })
  })

  describe('an overdue message', () => {
    const overdue = async (region: Region = 'eu') =>
      (await location(region)).overdue.map(({ started_ms }) => about(started_ms))

    test('has its reported send time, corrected for the clock offset', async () => {
      await ground.knowClock('us', 8)
      await ground.tell('eu', { overdues: [{ agoMin: 4, atMin: 2 }] })
      await ground.tell('us', { overdues: [{ agoMin: 15, atMin: 13 }] })
      expect([await overdue('eu'), await overdue('us'), await overdue('ap')]).toEqual([[4], [7], []])
    })

    test('is dated at least the latency threshold before it was reported', async () => {
      await ground.tell('eu', { overdues: [{ agoMin: -5, atMin: -7 }] })
      expect(await overdue()).toEqual([expect.closeTo(2, 0)])
    })

    test.each([0, 9, -9])(
      'expires a timeout and a minute after it was reported, with a clock %i min behind',
      async (lacksMin) => {
        await ground.knowClock('eu', lacksMin)
        await ground.tell('eu', { overdues: [{ agoMin: 2 + lacksMin, atMin: lacksMin }] })
        await ground.passMinutes(10)
        expect(await overdue()).toHaveLength(1)
        await ground.passMinutes(2)
        expect(await overdue()).toHaveLength(0)
      },
    )

    test('is ignored if it is reported long afterwards', async () => {
      await ground.tell('eu', { overdues: [{ agoMin: 92, atMin: 90 }] })
      expect(await overdue()).toEqual([])
    })
  })

  describe('the last passing test', () => {
    test('is known for a location whose messages are currently deferred', async () => {
      await ground.tell('eu', { tests: [{ outcome: 'ok', agoMin: 200 }] })
      await ground.tell('eu', { tests: [{ outcome: 'slow', agoMin: 150, tookMin: 5 }] })
      await ground.tell('eu', { tests: [{ outcome: 'deferred', agoMin: 30, tookMin: 10 }] })
      expect(ago((await location('eu')).passed_ms)).toBe(150)
      expect((await location('us')).passed_ms).toBeNull()
    })
  })

  describe('delayed results', () => {
    const lateMin = async () => ago((await ground.evidence()).late_since_ms)

    test('reach back to the oldest failing test among them', async () => {
      await ground.tell('eu', { tests: [{ outcome: 'timeout', agoMin: 11, tookMin: 10.5 }] })
      expect(await lateMin()).toBeNull()
      await ground.tell('eu', { tests: [{ outcome: 'ok', agoMin: 90 }] })
      expect(await lateMin()).toBeNull()
      await ground.tell('eu', { tests: [{ outcome: 'timeout', agoMin: 50, tookMin: 10 }] })
      await ground.tell('us', { tests: [{ outcome: 'timeout', agoMin: 40, tookMin: 10 }] })
      expect(await lateMin()).toBe(50)
    })

    test.each([8, -8])('from a clock that is %i min behind are corrected', async (offsetMin) => {
      await ground.tell('eu', { tests: [{ outcome: 'timeout', agoMin: 50, tookMin: 10, offsetMin }] })
      expect(await lateMin()).toBe(50 - offsetMin)
    })
  })
})
