/**
 * For store tests: a new monitor for each test, with rows that are inserted directly instead of by a flow.
 */
import { afterAll, beforeAll, beforeEach } from 'vitest'
import type { Outcome } from '../../../common/wire/results.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { closeIncidents, insertIncidents } from '../../../coordinator/store/incidents/incident-log.ts'
import { insertLateReturns } from '../../../coordinator/store/ingest/ingest.ts'
import { insertNotifications, type NewNotification } from '../../../coordinator/store/notifications/outbox.ts'
import { dropEarlierAlerts } from '../alerting/time.ts'
import { freshDatabase, type TestDatabase } from '../database/database.ts'
import { newId, WatchedMonitor } from './watched-monitor.ts'

/** Two coordinators. */
export const alive = newId()
export const other = newId()
export const cause = {
  outcome: 'timeout',
  place: null,
  text: 'mail accepted, not back in 10 min',
  facts: { code: 'nothing', timeout_s: 600 },
} as const

/** Registers the hooks of the calling file. */
export function storedMonitor() {
  let own: TestDatabase
  let monitor: WatchedMonitor
  beforeAll(async () => {
    own = await freshDatabase()
  })
  afterAll(() => own?.drop())
  beforeEach(async () => {
    await dropEarlierAlerts(own.admin)
    await own.admin`update incidents set resolved_at = now() where resolved_at is null`
    monitor = await WatchedMonitor.create(own, { regions: ['eu'] })
    await own.admin`delete from coordinators`
  })
  const nowMs = () => own.database.nowMs()
  const key = () => ({ customer_id: monitor.customerId, monitor_id: monitor.id })

  return {
    get monitor() {
      return monitor
    },
    get sql() {
      return monitor.sql
    },
    get key() {
      return key()
    },
    nowMs,
    customerId: () => monitor.customerId,

    /** An incident that the engine has seen outside maintenance. */
    async open(kind: 'down' | 'unconfirmed' = 'down', agoMs = 0): Promise<string> {
      const id = newId()
      const opened_at = (await nowMs()) - agoMs
      await insertIncidents(monitor.sql, [
        {
          ...key(),
          id,
          code: id.slice(-6),
          kind,
          flapping: false,
          cause,
          vantages: [],
          since_at: opened_at - 60_000,
          last_good_at: null,
          opened_at,
        },
      ])
      await monitor.sql`
        insert into escalations (customer_id, subject_id, owner_id, monitor_id, held)
        values (${monitor.customerId}, ${id}, ${monitor.customerId}, ${monitor.id}, false)`
      return id
    },

    close: async (id: string, byHand = false) =>
      (
        await closeIncidents(
          monitor.sql,
          [{ customer_id: monitor.customerId, id, now_ms: await nowMs() }],
          byHand,
        )
      ).has(id),

    async addNotification(incident_id: string, changes: Partial<NewNotification> = {}): Promise<string> {
      const { customerId, methodId } = monitor
      const notification: NewNotification = {
        id: newId(),
        customer_id: customerId,
        about_id: customerId,
        incident_id,
        finding_id: null,
        kind: 'down',
        step: 0,
        round: 0,
        recipient: methodId,
        contact_method_id: methodId,
        channel: 'sms',
        address: '+61400000001',
        text: 'DOWN',
        facts: { type: 'text', text: changes.text ?? 'DOWN' },
        ...changes,
      }
      await insertNotifications(monitor.sql, [notification], await nowMs())
      return notification.id
    },

    /** Also makes the coordinators' heartbeats older. */
    async passTime(seconds: number): Promise<void> {
      await monitor.passTime(seconds)
      const time = own.admin`${seconds} * interval '1 second'`
      await own.admin`update coordinators set seen_at = seen_at - ${time}, started_at = started_at - ${time}`
    },

    /** Reports a test that began `agoS` seconds ago. Its message was accepted `sentAfterS` later. */
    async tell(outcome: Outcome, agoS: number, sentAfterS = 1) {
      const told = monitor.result({ outcome, agoS, tookS: sentAfterS, cause: 'open' })
      const sent_ms = told.started_at + sentAfterS * 1000
      await monitor.report('eu', [{ ...told, sent_at: outcome === 'refused' ? null : sent_ms }])
      return { id: told.id, probe_id: monitor.probe('eu').id, started_ms: told.started_at, sent_ms }
    },

    /** Reports a reply that arrives after the test has ended. */
    async returnLate(test_id: string, probeId: string): Promise<void> {
      const late = { ...key(), test_id, returned_at: await nowMs(), rtt_ms: 900_000, stamp_at: null }
      await insertLateReturns(monitor.sql, probeId, [late])
    },

    /** Runs `work` in a transaction that stays open until `end`. */
    async holding<T>(work: (sql: Sql) => Promise<T>) {
      const done = Promise.withResolvers<T>()
      const goOn = Promise.withResolvers<void>()
      const ended = monitor.sql.begin(async (sql) => {
        done.resolve(await work(sql))
        await goOn.promise
      })
      ended.catch(done.reject)
      return {
        value: await done.promise,
        async end() {
          goOn.resolve()
          await ended
        },
      }
    },
  }
}
