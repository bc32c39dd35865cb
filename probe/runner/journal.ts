/**
 * Persists what must survive a restart: running tests, used slots, the last day's tests (to match late
 * replies), and pending re-tests. A slot is recorded before its message is sent, so it never runs twice.
 */

import { dayMs, hourMs } from '../../common/durations.ts'
import { lateMailMsMax } from '../../common/limits.ts'
import type { Sequence } from '../schedule/retest.ts'
import type { Store } from '../store.ts'
import type { Instant, RoundTrip } from './round-trip-state.ts'
import type { RunningTest } from './test-order.ts'

/** A test that was running when the journal was last written. */
export type JournalledTest = RunningTest & { bootId: string }

/** What is kept of a test after it has ended. */
export type PastTest = {
  id: string
  kind: 'test' | 'control'
  monitorId: string | null
  startedAt: Instant
  bootId: string
  /** The reply has arrived, on time or late, so any further one is a duplicate. */
  returned: boolean
}

export type Journal = {
  /** Records a new test. Returns false if its slot is already taken. */
  begin(test: RunningTest): boolean
  save(id: string, state: RoundTrip): void
  /** Marks a test as ended. Call it in the transaction that adds its result to the spool. */
  end(id: string, returned: boolean, nowMs: number): void
  underWay(): JournalledTest[]
  past(id: string): PastTest | undefined
  markReturned(id: string): void
  sequences(): { sequence: Sequence; bootId: string }[]
  saveSequence(sequence: Sequence): void
  dropSequence(monitorId: string): void
  /**
   * Frees the used slots of these monitors that lie in the future, because the clock was set back. Returns
   * the monitors that had any.
   */
  freeFutureSlots(monitorIds: readonly string[], nowMs: number): Set<string>
  /** Deletes tests that ended more than a day ago. */
  prune(nowMs: number): void
}

export function createJournal(options: { store: Store; bootId: string }): Journal {
  const { database } = options.store
  const { bootId } = options
  createTables(options.store)
  convertRows(options.store)
  const insert = database.prepare(`
    INSERT INTO tests (
      id, kind, monitor_id, assignment_id, slot, slot_at, started_wall_ms, started_monotonic_ms, boot_id, trip
    )
    VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`)
  const updateState = database.prepare(
    "UPDATE tests SET trip = json_set(trip, '$.state', json(?)) WHERE id = ? AND ended_at IS NULL",
  )
  const close = database.prepare('UPDATE tests SET trip = NULL, ended_at = ?, returned = ? WHERE id = ?')
  const selectOpen = database.prepare('SELECT trip, boot_id FROM tests WHERE ended_at IS NULL ORDER BY id')
  const selectPast = database.prepare('SELECT * FROM tests WHERE id = ? AND ended_at IS NOT NULL')
  const setReturned = database.prepare('UPDATE tests SET returned = 1 WHERE id = ?')
  const freeSlots = database.prepare(`
    UPDATE tests SET slot = NULL, slot_at = NULL
    WHERE monitor_id IN (SELECT value FROM json_each(?)) AND slot_at > ? RETURNING monitor_id`)
  const removeOld = database.prepare('DELETE FROM tests WHERE ended_at < ?')

  return {
    begin({ order, state }) {
      const { startedAt } = state
      // A late reply to a route test is not reported, because it belongs to no result.
      const monitorId = order.kind === 'test' ? order.plan.monitor_id : null
      const slot = order.kind === 'test' ? order.slot : null
      const { changes } = insert.run(
        order.id,
        order.kind === 'control' ? 'control' : 'test',
        monitorId,
        slot?.assignmentId ?? null,
        slot?.number ?? null,
        slot?.atMs ?? null,
        startedAt.wallMs,
        startedAt.monotonicMs,
        bootId,
        JSON.stringify({ order, state }),
      )
      return Number(changes) === 1
    },
    save: (id, state) => void updateState.run(JSON.stringify(state), id),
    end: (id, returned, nowMs) => void close.run(nowMs, returned ? 1 : 0, id),
    underWay: () =>
      selectOpen.all().map((row) => {
        const { order, state } = JSON.parse(String(row.trip)) as RunningTest
        return { order, state, bootId: String(row.boot_id) }
      }),
    past(id) {
      const row = selectPast.get(id)
      if (row === undefined) return undefined
      return {
        id,
        kind: row.kind === 'control' ? 'control' : 'test',
        monitorId: row.monitor_id === null ? null : String(row.monitor_id),
        startedAt: { wallMs: Number(row.started_wall_ms), monotonicMs: Number(row.started_monotonic_ms) },
        bootId: String(row.boot_id),
        returned: row.returned === 1,
      }
    },
    markReturned: (id) => void setReturned.run(id),
    freeFutureSlots: (monitorIds, nowMs) =>
      new Set(freeSlots.all(JSON.stringify(monitorIds), nowMs).map((row) => String(row.monitor_id))),
    ...sequenceJournal(database, bootId),
    // Keep tests an hour longer than late replies are accepted, so that the two limits cannot race.
    prune: (nowMs) => void removeOld.run(nowMs - lateMailMsMax - hourMs),
  }
}

type SequenceJournal = Pick<Journal, 'sequences' | 'saveSequence' | 'dropSequence'>

function sequenceJournal(database: Store['database'], bootId: string): SequenceJournal {
  const selectSequences = database.prepare('SELECT sequence, boot_id FROM sequences')
  const upsertSequence = database.prepare(
    `INSERT INTO sequences (monitor_id, sequence, boot_id) VALUES (?, ?, ?)
     ON CONFLICT (monitor_id) DO UPDATE SET sequence = excluded.sequence, boot_id = excluded.boot_id`,
  )
  const removeSequence = database.prepare('DELETE FROM sequences WHERE monitor_id = ?')

  return {
    sequences: () =>
      selectSequences.all().map((row) => ({
        sequence: JSON.parse(String(row.sequence)) as Sequence,
        bootId: String(row.boot_id),
      })),
    saveSequence: (sequence) => void upsertSequence.run(sequence.monitorId, JSON.stringify(sequence), bootId),
    dropSequence: (monitorId) => void removeSequence.run(monitorId),
  }
}

/** The second unique index keeps overlapping assignment generations from testing a monitor twice at once. */
function createTables(store: Store): void {
  store.database.exec(`
    CREATE TABLE IF NOT EXISTS tests (
      id TEXT PRIMARY KEY,
      kind TEXT NOT NULL CHECK (kind IN ('test', 'control')),
      monitor_id TEXT,
      assignment_id TEXT,
      slot INTEGER,
      slot_at INTEGER,
      started_wall_ms INTEGER NOT NULL,
      started_monotonic_ms REAL NOT NULL,
      boot_id TEXT NOT NULL,
      trip TEXT,
      ended_at INTEGER,
      returned INTEGER NOT NULL DEFAULT 0
    ) WITHOUT ROWID;
    CREATE UNIQUE INDEX IF NOT EXISTS tests_by_slot ON tests (assignment_id, slot) WHERE slot IS NOT NULL;
    CREATE UNIQUE INDEX IF NOT EXISTS tests_by_instant
      ON tests (monitor_id, slot_at) WHERE slot_at IS NOT NULL;
    CREATE INDEX IF NOT EXISTS tests_under_way ON tests (id) WHERE ended_at IS NULL;
    CREATE INDEX IF NOT EXISTS tests_by_end ON tests (ended_at) WHERE ended_at IS NOT NULL;
    CREATE TABLE IF NOT EXISTS sequences (
      monitor_id TEXT PRIMARY KEY,
      sequence TEXT NOT NULL,
      boot_id TEXT NOT NULL
    ) WITHOUT ROWID;
  `)
}

/**
 * Up to 0.7, a held test had a flag for each step, and none for the relay. Up to 0.3, a sequence did not have
 * the length of its wait, which is never more than a day.
 */
function convertRows(store: Store): void {
  store.database.exec(`
    UPDATE tests SET trip = json_set(trip, '$.state.awaits', CASE
      WHEN trip ->> '$.state.awaitsMailbox' THEN json_array('forward_mailbox', 'relay', 'network', 'peers')
      WHEN trip ->> '$.state.awaitsPeers' THEN json_array('peers')
      WHEN trip ->> '$.state.awaitsLookup' THEN json_array('network', 'peers')
      ELSE json_array('relay', 'network', 'peers') END)
    WHERE ended_at IS NULL AND trip -> '$.state.held' IS NOT NULL AND trip -> '$.state.awaits' IS NULL;
    UPDATE sequences SET sequence = json_set(sequence, '$.waitMs', ${dayMs})
    WHERE sequence -> '$.waitMs' IS NULL;
  `)
}
