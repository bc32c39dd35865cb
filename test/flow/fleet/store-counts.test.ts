/** What the mass-outage hold and the monitoring outage count, and their shared state. */

import { expect, test } from 'vitest'
import { saveHeld } from '../../../coordinator/store/alerting/escalations.ts'
import {
  lockMassOutageHold,
  saveMassOutageHold,
} from '../../../coordinator/store/alerting/mass-outage-hold.ts'
import { closeIncidents, confirmIncident } from '../../../coordinator/store/incidents/incident-log.ts'
import {
  lockMonitoringOutage,
  saveMonitoringOutage,
} from '../../../coordinator/store/incidents/monitoring-outage.ts'
import { cause, storedMonitor } from '../../support/samples/stored-monitor.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

const stage = storedMonitor()
const { open, close, customerId, holding } = stage

const windowMs = 300_000
const look = () => lockMassOutageHold(stage.sql, windowMs)

test('counts the mail domains with a recently opened, ongoing outage', async () => {
  const before = (await look()).fleet.failing
  await open('unconfirmed')
  expect((await look()).fleet.failing).toBe(before)
  const [{ id } = {}] = await stage.monitor.incidents()
  await close(String(id))
  const down = await open()
  expect((await look()).fleet.failing).toBe(before + 1)
  await stage.passTime(1)
  await close(down)
  expect((await look()).fleet.failing).toBe(before)
})

test('does not count an outage in maintenance', async () => {
  const before = (await look()).fleet.failing
  const id = await open()
  expect((await look()).fleet.failing).toBe(before + 1)
  await saveHeld(stage.sql, customerId(), [{ id, held: true }])
  expect((await look()).fleet.failing).toBe(before)
})

test('counts an outage from its confirmation, even if it was unconfirmed before', async () => {
  const before = (await look()).fleet.failing
  const old = await open('down', windowMs + 1000)
  expect((await look()).fleet.failing).toBe(before)
  await close(old)
  const id = await open('unconfirmed', windowMs + 1000)
  const confirmed = {
    customer_id: customerId(),
    id,
    since_at: 0,
    last_good_at: null,
    good_from_ms: 0,
    flapping: false,
    cause,
    vantages: [],
  }
  await confirmIncident(stage.sql, confirmed)
  expect((await look()).fleet.failing).toBe(before + 1)
})

test('counts an outage that ended before it was reported', async () => {
  const before = (await look()).fleet.failing
  const past = await open()
  const [{ opened_at } = {}] = await stage.monitor.incidents()
  await closeIncidents(stage.sql, [{ customer_id: customerId(), id: past, now_ms: Number(opened_at) }])
  expect((await look()).fleet.failing).toBe(before + 1)
})

test('counts unconfirmed incidents, unless they are in maintenance, closed or confirmed', async () => {
  const unevaluated = async () => (await lockMonitoringOutage(stage.sql)).unjudged
  const before = await unevaluated()
  const id = await open('unconfirmed')
  expect(await unevaluated()).toBe(before + 1)
  await saveHeld(stage.sql, customerId(), [{ id, held: true }])
  expect(await unevaluated()).toBe(before)
  await saveHeld(stage.sql, customerId(), [{ id, held: false }])
  expect(await unevaluated()).toBe(before + 1)
  await close(id)
  expect(await unevaluated()).toBe(before)
  const confirmed = {
    customer_id: customerId(),
    id: await open('unconfirmed'),
    since_at: 0,
    last_good_at: null,
    good_from_ms: 0,
    flapping: false,
    cause,
    vantages: [],
  }
  await confirmIncident(stage.sql, confirmed)
  expect(await unevaluated()).toBe(before)
})

test('has one monitoring outage state, which transactions access serially', async () => {
  const times = { since_ms: 1, told_ms: 2, round: 3 }
  const spell = { customer_id: customerId(), incident_id: newId(), code: 'K7QX', ...times }
  const saving = await holding(async (sql) => {
    await lockMonitoringOutage(sql)
    await saveMonitoringOutage(sql, spell)
  })
  const looking = lockMonitoringOutage(stage.sql)
  await saving.end()
  expect((await looking).outage).toEqual(spell)
  await saveMonitoringOutage(stage.sql, null)
  expect((await lockMonitoringOutage(stage.sql)).outage).toBeNull()
})

test('has one mass-outage hold state, which transactions access serially', async () => {
  const hold = { since_ms: await stage.nowMs(), seen_ms: await stage.nowMs() }
  const saving = await holding(async (sql) => {
    await saveMassOutageHold(sql, hold, (await lockMassOutageHold(sql, windowMs)).fleet)
  })
  const looking = look()
  await saving.end()
  expect((await looking).hold).toEqual(hold)
  await saveMassOutageHold(stage.sql, { since_ms: null, seen_ms: null }, { failing: 0, watched: 0 })
  expect((await look()).hold).toEqual({ since_ms: null, seen_ms: null })
})
