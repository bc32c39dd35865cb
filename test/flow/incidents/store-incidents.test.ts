/** Opening, confirming and changing incidents, and what counts towards flapping. */

import { describe, expect, test } from 'vitest'
import { saveProgress } from '../../../coordinator/store/alerting/escalations.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { readEarlierOutages } from '../../../coordinator/store/incidents/earlier-outages.ts'
import {
  confirmIncident,
  findTakenCodes,
  insertIncidentEvents,
  insertIncidents,
  setIncidentCause,
} from '../../../coordinator/store/incidents/incident-log.ts'
import { listUnloggedReturns } from '../../../coordinator/store/incidents/late-returns.ts'
import {
  acknowledgeAsOperator,
  corroborateIncident,
  countUnevaluatedSystems,
  listUnevaluated,
  readOperatorNotification,
} from '../../../coordinator/store/incidents/unconfirmed.ts'
import { cause, storedMonitor } from '../../support/samples/stored-monitor.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

const stage = storedMonitor()
const { open, close, addNotification, customerId } = stage

const read = async (id: string) => (await stage.monitor.incidents()).find((incident) => incident.id === id)
const named = (id: string) => ({ customer_id: customerId(), id })

describe('an incident', () => {
  test('is unique per monitor, and its code is reserved while it is open', async () => {
    await open()
    await expect(open()).rejects.toThrow()
    const [{ code, id } = {}] = await stage.monitor.incidents()
    expect(await findTakenCodes(stage.sql, [String(code), 'FREE'])).toEqual([code])
    expect(await close(String(id))).toBe(true)
    expect(await close(String(id))).toBe(false)
    expect(await findTakenCodes(stage.sql, [String(code)])).toEqual([])
    await open()
  })

  test('can be marked as flapping when it is confirmed, until the series ends', async () => {
    const id = await open('unconfirmed')
    const nowMs = await stage.nowMs()
    const times = { since_at: nowMs - 5000, last_good_at: nowMs - 9000 }
    await confirmIncident(stage.sql, {
      ...named(id),
      ...times,
      good_from_ms: 0,
      flapping: true,
      cause,
      vantages: [],
    })
    expect(await read(id)).toMatchObject({ kind: 'down', flapping: true, ...times })
  })

  test.each([
    {
      what: 'keeps the good test that was known as it opened where none is known as it is confirmed',
      agoMs: 9000,
      kept: true,
    },
    {
      what: 'does not keep one that was sent after the failing test with which the outage is now known to begin',
      agoMs: 500,
    },
    { what: 'nor one that was sent with it', agoMs: 1000 },
  ])('$what', async ({ agoMs, kept = false }) => {
    const nowMs = await stage.nowMs()
    const id = newId()
    const opened = { since_at: nowMs, last_good_at: nowMs - agoMs, opened_at: nowMs }
    const said = { flapping: false, cause, vantages: [] }
    await insertIncidents(stage.sql, [
      {
        ...stage.key,
        id,
        code: 'K7QX',
        kind: 'unconfirmed',
        ...opened,
        ...said,
      },
    ])
    const confirmed = {
      customer_id: customerId(),
      id,
      since_at: nowMs - 1000,
      last_good_at: null,
      good_from_ms: nowMs - 600_000,
      ...said,
    }
    await confirmIncident(stage.sql, confirmed)
    const last_good_at = kept ? nowMs - agoMs : null
    expect(await stage.monitor.incidents()).toMatchObject([
      { kind: 'down', since_at: nowMs - 1000, last_good_at },
    ])
  })

  test('lists its late replies until they are logged, and its cause can be changed', async () => {
    const testId = newId()
    const probeId = newId()
    const nowMs = await stage.nowMs()
    const vote = {
      probe_id: probeId,
      region: 'eu',
      vote: 'fail',
      reason: 'failed',
      outcome: 'timeout',
      test_id: testId,
    } as const
    const id = newId()
    const times = { since_at: nowMs - 60_000, last_good_at: null, opened_at: nowMs }
    const incident = {
      ...stage.key,
      id,
      code: 'LATE',
      kind: 'down' as const,
      ...times,
      flapping: false,
      cause,
    }
    await insertIncidents(stage.sql, [{ ...incident, vantages: [vote] }])
    const key = named(id)
    const unlogged = async (sql: Sql = stage.sql) => (await listUnloggedReturns(sql, [key]))(key)
    await stage.returnLate(newId(), probeId)
    expect(await unlogged()).toEqual([])
    await stage.returnLate(testId, probeId)
    expect(await unlogged()).toMatchObject([
      { test_id: testId, probe_id: probeId, region: 'eu', rtt_ms: 900_000, stamp_at: null },
    ])
    const late = { ...cause, place: 'returned_late' as const }
    const seenWithin = await stage.sql.begin(async (sql) => {
      const event = {
        id: newId(),
        customer_id: customerId(),
        incident_id: id,
        at_ms: nowMs,
        detail: { test_id: testId },
      }
      await insertIncidentEvents(sql, [{ ...event, type: 'returned_late' }])
      await setIncidentCause(sql, customerId(), id, late)
      return unlogged(sql)
    })
    expect([seenWithin, await unlogged()]).toEqual([[], []])
    expect(await stage.monitor.incidents()).toMatchObject([{ cause: late }])
  })
})

describe('an unconfirmed incident', () => {
  test('can be marked as corroborated with a cause, and unmarked again', async () => {
    const cause = {
      outcome: 'timeout',
      place: 'our_side',
      text: 'our probe unproven',
      facts: { code: 'nothing' },
    } as const
    const id = await open('unconfirmed')
    await corroborateIncident(stage.sql, named(id), {
      at_ms: 1_800_000_000_000,
      cause,
      vantages: [],
      flapping: false,
    })
    expect(await read(id)).toMatchObject({
      witnessed_at: 1_800_000_000_000,
      cause: { text: 'our probe unproven' },
    })
    await corroborateIncident(stage.sql, named(id), null)
    expect(await read(id)).toMatchObject({ witnessed_at: null, cause: { text: 'our probe unproven' } })
  })

  test('counts as one mail system until it is over', async () => {
    const id = await open('unconfirmed')
    expect(await countUnevaluatedSystems(stage.sql, customerId())).toBe(1)
    expect(await listUnevaluated(stage.sql, 0)).toEqual([{ ...stage.key, id }])
    await close(id)
    expect(await countUnevaluatedSystems(stage.sql, customerId())).toBe(0)
    expect(await listUnevaluated(stage.sql, 0)).toEqual([])
  })

  test.each([
    ['shows that until the customer is alerted', {}, 'operator'],
    [
      'does not show that once the customer has been alerted',
      { last: { step: 0, round: 0, taken_ms: 1 } },
      null,
    ],
  ])('is acknowledged by the operator once, and %s', async (_, progress, acknowledged_by) => {
    const id = await open('unconfirmed')
    await saveProgress(stage.sql, customerId(), id, progress)
    const putOff = () => acknowledgeAsOperator(stage.sql, { id })
    expect([await putOff(), await putOff()]).toEqual([true, false])
    expect(await read(id)).toMatchObject({ acknowledged_by, put_off_at: expect.any(Number) })
    expect(await listUnevaluated(stage.sql, 0)).toEqual([])
  })

  test("can read from the operator's newest notification whether those are delivered", async () => {
    const id = await open('unconfirmed')
    expect(await readOperatorNotification(stage.sql)).toBeNull()
    const notificationId = await addNotification(id, {
      kind: 'unconfirmed',
      recipient: 'operator',
      contact_method_id: null,
    })
    expect(await readOperatorNotification(stage.sql)).toMatchObject({
      state: 'pending',
      created_ms: expect.any(Number),
    })
    await stage.sql`update pages set state = 'accepted' where id = ${notificationId}`
    expect(await readOperatorNotification(stage.sql)).toMatchObject({ state: 'accepted' })
  })
})

test.each([
  ['a confirmed outage counts', 'down', false, 1],
  ['one that was closed manually does not count', 'down', true, 0],
  ['an unconfirmed incident that alerted nobody does not count', 'unconfirmed', false, 0],
] as const)('%s towards flapping', async (_, kind, byHand, count) => {
  await close(await open(kind), byHand)
  await stage.sql`update escalations set held = false where customer_id = ${customerId()}`
  const { key } = stage
  expect((await readEarlierOutages(stage.sql, [key]))(key)).toHaveLength(count)
})
