/** What the store knows about the tests behind an incident. */

import { describe, expect, test } from 'vitest'
import { recordOutageEnds } from '../../../coordinator/flow/incidents/outage-ends.ts'
import { readTestEvidence } from '../../../coordinator/store/history/results.ts'
import { insertIncidents } from '../../../coordinator/store/incidents/incident-log.ts'
import { cause, storedMonitor } from '../../support/samples/stored-monitor.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

const stage = storedMonitor()
const { open, customerId } = stage

describe('an outage that is over', () => {
  const ended = async (id: string, passing: string[]) => {
    await recordOutageEnds(stage.sql, [{ customer_id: customerId(), id, passing }])
    const [{ last_fail_at, first_pass_at } = {}] = await stage.monitor.incidents()
    return { last_fail_at, first_pass_at }
  }

  async function openRefused(): Promise<string> {
    const id = await open()
    await stage.sql`update incidents set cause = cause || '{"outcome": "refused"}' where id = ${id}`
    return id
  }

  test('lasted until a message that sat in the queue came back', async () => {
    const id = await open()
    const failing = await stage.tell('timeout', 55)
    await stage.monitor.report('eu', [{ outcome: 'slow', agoS: 50, tookS: 40, cause: 'open' }])
    const expected = { last_fail_at: failing.started_ms, first_pass_at: stage.monitor.startMs - 10_000 }
    expect(await ended(id, [failing.probe_id])).toEqual(expected)
  })

  test('ended between its last failing test and the first message accepted after it', async () => {
    const id = await openRefused()
    await stage.tell('timeout', 90)
    await stage.tell('ok', 45)
    const failing = await stage.tell('refused', 30)
    await stage.tell('not_run', 25)
    const passing = await stage.tell('slow', 20)
    await stage.tell('ok', 10)
    const expected = { last_fail_at: failing.started_ms, first_pass_at: passing.sent_ms }
    expect(await ended(id, [passing.probe_id])).toEqual(expected)
  })

  test('may have lasted until an initially deferred message was accepted', async () => {
    const id = await openRefused()
    const failing = await stage.tell('refused', 50)
    const passing = await stage.tell('ok', 40, 30)
    const expected = { last_fail_at: failing.started_ms, first_pass_at: passing.started_ms + 30_000 }
    expect(await ended(id, [passing.probe_id])).toEqual(expected)
  })

  test('without later tests has its start as the earliest end, and no latest end', async () => {
    const id = await open()
    const { since_at } = (await stage.monitor.incidents())[0] ?? {}
    await stage.tell('timeout', 90)
    await stage.tell('ok', 75)
    expect(await ended(id, [])).toEqual({ last_fail_at: since_at, first_pass_at: null })
  })

  test('is stored with its end if it was reported afterwards, even while another incident is open', async () => {
    await open()
    const nowMs = await stage.nowMs()
    const id = newId()
    const times = { since_at: nowMs - 9_000, last_good_at: null, opened_at: nowMs }
    const end = { resolved_at: nowMs, last_fail_at: nowMs - 8_000, first_pass_at: nowMs - 7_000 }
    const past = {
      ...stage.key,
      id,
      code: 'PAST',
      kind: 'down' as const,
      ...times,
      flapping: false,
      cause,
      end,
    }
    await insertIncidents(stage.sql, [{ ...past, vantages: [] }])
    expect((await stage.monitor.incidents()).find((incident) => incident.id === id)).toMatchObject(end)
  })

  test('has no end times if it was never confirmed', async () => {
    const id = await open('unconfirmed')
    const { probe_id } = await stage.tell('ok', 10)
    expect(await ended(id, [probe_id])).toEqual({ last_fail_at: null, first_pass_at: null })
  })
})

test("a test's server response, and whether its reply came late, are read by its id", async () => {
  const told = await stage.tell('timeout', 30)
  const keys = [told.id, newId()].map((id) => ({ customer_id: customerId(), id }))
  const read = async (customer = customerId()) => (await readTestEvidence(stage.sql, keys))(customer, told.id)
  expect(await read()).toMatchObject({
    outcome: 'timeout',
    detail: {},
    rtt_ms: null,
    late: null,
    service: null,
  })
  expect(await read(newId())).toBeUndefined()
  await stage.returnLate(told.id, told.probe_id)
  expect((await read())?.late).toEqual({ rtt_ms: 900_000, legs: null })
})
