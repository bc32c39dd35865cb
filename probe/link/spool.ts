/**
 * The durable queue of records to report. A record stays until the coordinator has acknowledged it. The size
 * is limited, so that a long coordinator outage cannot fill the disk.
 */
import type { Logger } from '../../common/log.ts'
import type {
  AttemptNote,
  LateReturn,
  Overdue,
  RouteTest,
  SelfCheck,
  TestResult,
} from '../../common/wire/results.ts'
import type { Store } from '../store.ts'
import { createTables } from './spool-tables.ts'

/** Three weeks' worth at 1,000 tests an hour. Results older than a week are rejected anyway. */
export const spoolRowsMax = 500_000
export const spoolBytesMax = 512 * 1024 * 1024
/** What a full spool drops first. Test results go last, starting with the customer using the most space. */
const evictionOrder = [
  "kind IN ('attempt', 'overdue', 'control', 'route')",
  "kind = 'late'",
  "kind = 'result' AND customer = (SELECT customer FROM spool_shares ORDER BY bytes DESC LIMIT 1)",
]

export type SpoolRecord =
  | { kind: 'result'; id: string; body: TestResult; customerId?: string | undefined }
  | { kind: 'overdue'; id: string; body: Overdue }
  | { kind: 'attempt'; id: string; body: AttemptNote }
  | { kind: 'late'; id: string; body: LateReturn }
  | { kind: 'control'; id: string; body: SelfCheck }
  | { kind: 'route'; id: string; body: RouteTest }
export type RecordKind = SpoolRecord['kind']

/** A stored record. `seq` increases with every record, and identifies it for `settle`. */
export type SpooledRecord = { seq: number; kind: RecordKind; id: string; json: string }

export type Spool = {
  /** The record is durable on return. Adding the same kind and id again while it is queued has no effect. */
  put(record: SpoolRecord): void
  /**
   * The oldest records after `afterSeq`: at most `rowsMax`, and at most `bytesMax` of JSON unless the first
   * alone has more.
   */
  next(options: { afterSeq: number; rowsMax: number; bytesMax: number }): SpooledRecord[]
  /** Deletes records that the coordinator has stored or permanently rejected. */
  settle(seqs: readonly number[]): void
  depth(): number
  /** The number of records dropped since startup because the spool was full. */
  dropped(): number
}

export function createSpool(options: {
  store: Store
  logger: Logger
  rowsMax?: number
  bytesMax?: number
}): Spool {
  const { store, logger } = options
  const rowsMax = options.rowsMax ?? spoolRowsMax
  const bytesMax = options.bytesMax ?? spoolBytesMax
  createTables(store)
  const { database } = store
  const insert = database.prepare(
    'INSERT INTO spool (kind, id, json, customer) VALUES (?, ?, ?, ?) ON CONFLICT (kind, id) DO NOTHING',
  )
  // No LIMIT, because SQLite would then replan the query every time.
  const select = database.prepare('SELECT seq, kind, id, json FROM spool WHERE seq > ? ORDER BY seq')
  const remove = database.prepare('DELETE FROM spool WHERE seq = ?')
  const size = database.prepare('SELECT rows, bytes FROM spool_size')
  const dropOldest = evictionOrder.map((which) =>
    database.prepare(`DELETE FROM spool WHERE seq = (SELECT min(seq) FROM spool WHERE ${which})`),
  )
  let dropped = 0

  const measure = () => {
    const row = size.get()
    return { rows: Number(row?.rows), bytes: Number(row?.bytes) }
  }
  const overfull = (): boolean => {
    const { rows, bytes } = measure()
    return rows > rowsMax || bytes > bytesMax
  }

  const makeRoom = (): void => {
    while (overfull() && dropOldest.some((statement) => Number(statement.run().changes) > 0)) {
      dropped += 1
      // Log the first drop, then only every thousandth, to keep the log readable.
      if (dropped % 1000 === 1) {
        logger.error(
          { dropped, ...measure() },
          'the queue of unsent results is full: the oldest are dropped until a coordinator is reachable',
        )
      }
    }
  }

  return {
    put(record) {
      store.transaction(() => {
        const customer = record.kind === 'result' ? record.customerId : undefined
        insert.run(record.kind, record.id, JSON.stringify(record.body), customer ?? '')
        makeRoom()
      })
    },
    next({ afterSeq, rowsMax: limit, bytesMax: room }) {
      const records: SpooledRecord[] = []
      let bytes = 0
      for (const row of select.iterate(afterSeq)) {
        const record = {
          seq: Number(row.seq),
          kind: String(row.kind) as RecordKind,
          id: String(row.id),
          json: String(row.json),
        }
        bytes += Buffer.byteLength(record.json)
        if (records.length > 0 && bytes > room) break
        records.push(record)
        if (records.length >= limit) break
      }
      return records
    },
    settle(seqs) {
      // If a power failure undoes the deletion, the records are resent and the coordinator deduplicates them.
      store.transaction(() => {
        for (const seq of seqs) remove.run(seq)
      }, 'process')
    },
    depth: () => measure().rows,
    dropped: () => dropped,
  }
}
