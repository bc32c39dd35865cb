/**
 * The durable queue of records to report. A record stays until the coordinator has acknowledged it. The size
 * is limited, so that a long coordinator outage cannot fill the disk.
 */
import type { Logger } from '../../common/log.ts'
import type { LateReturn, Overdue, RouteTest, SelfCheck, TestResult } from '../../common/wire/results.ts'
import type { Store } from '../store.ts'

/** Three weeks' worth at 1,000 tests an hour. Results older than a week are rejected anyway. */
const spoolRowsMax = 500_000
const spoolBytesMax = 512 * 1024 * 1024
/** What a full spool drops first. Test results go last, starting with the customer using the most space. */
const evictionOrder = [
  "kind IN ('overdue', 'control', 'route')",
  "kind = 'late'",
  "kind = 'result' AND customer = (SELECT customer FROM spool_shares ORDER BY bytes DESC LIMIT 1)",
]

export type SpoolRecord =
  | { kind: 'result'; id: string; body: TestResult; customerId?: string | undefined }
  | { kind: 'overdue'; id: string; body: Overdue }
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

/** Triggers maintain the size, so it stays correct after a rollback and the rows never need counting. */
function createTables(store: Store): void {
  migrateTable(store)
  store.database.exec(`
    ${spoolTable};
    CREATE INDEX IF NOT EXISTS spool_by_age ON spool (kind, seq);
    CREATE TABLE IF NOT EXISTS spool_size (
      one INTEGER PRIMARY KEY CHECK (one = 1),
      rows INTEGER NOT NULL,
      bytes INTEGER NOT NULL
    );
    INSERT OR IGNORE INTO spool_size VALUES (1, 0, 0);
    CREATE TRIGGER IF NOT EXISTS spool_grows AFTER INSERT ON spool BEGIN
      UPDATE spool_size SET rows = rows + 1, bytes = bytes + octet_length(NEW.json);
    END;
    CREATE TRIGGER IF NOT EXISTS spool_shrinks AFTER DELETE ON spool BEGIN
      UPDATE spool_size SET rows = rows - 1, bytes = bytes - octet_length(OLD.json);
    END;
  `)
  addShares(store)
}

/** Tracks the size of each customer's results. Results without a customer are counted together. */
function addShares(store: Store): void {
  const { database } = store
  if (database.prepare("SELECT 1 FROM pragma_table_info('spool') WHERE name = 'customer'").get()) return
  store.transaction(() =>
    database.exec(`
      ALTER TABLE spool ADD COLUMN customer TEXT NOT NULL DEFAULT '';
      CREATE INDEX spool_by_customer ON spool (kind, customer, seq);
      CREATE TABLE spool_shares (customer TEXT PRIMARY KEY, bytes INTEGER NOT NULL) WITHOUT ROWID;
      INSERT INTO spool_shares SELECT '', total(octet_length(json)) FROM spool WHERE kind = 'result';
      CREATE TRIGGER share_grows AFTER INSERT ON spool WHEN NEW.kind = 'result' BEGIN
        INSERT INTO spool_shares VALUES (NEW.customer, octet_length(NEW.json))
        ON CONFLICT (customer) DO UPDATE SET bytes = bytes + excluded.bytes;
      END;
      CREATE TRIGGER share_shrinks AFTER DELETE ON spool WHEN OLD.kind = 'result' BEGIN
        UPDATE spool_shares SET bytes = bytes - octet_length(OLD.json) WHERE customer = OLD.customer;
      END;`),
  )
}

const spoolTable = `
  CREATE TABLE IF NOT EXISTS spool (
    seq INTEGER PRIMARY KEY AUTOINCREMENT,
    kind TEXT NOT NULL CHECK (kind IN ('result', 'overdue', 'late', 'control', 'route')),
    id TEXT NOT NULL,
    json TEXT NOT NULL,
    UNIQUE (kind, id)
  )`

/** Rebuilds an older table whose CHECK bars `route` records, with its rows. SQLite cannot alter a CHECK. */
function migrateTable(store: Store): void {
  const { database } = store
  const made = database.prepare("SELECT sql FROM sqlite_master WHERE type = 'table' AND name = 'spool'").get()
  if (made === undefined || String(made.sql).includes("'route'")) return
  // The triggers and the index stay with the old table, so the copied rows are not counted twice.
  store.transaction(() =>
    database.exec(`
      ALTER TABLE spool RENAME TO spool_before;
      ${spoolTable};
      INSERT INTO spool (seq, kind, id, json) SELECT seq, kind, id, json FROM spool_before;
      DROP TABLE spool_before;`),
  )
}
