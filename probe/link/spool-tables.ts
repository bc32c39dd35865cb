/** The spool's tables, and the migrations from those of earlier releases. */
import type { Store } from '../store.ts'

/** Triggers maintain the size, so it stays correct after a rollback and the rows never need counting. */
export function createTables(store: Store): void {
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
  if (database.prepare("SELECT 1 FROM sqlite_master WHERE name = 'share_grows'").get()) return
  store.transaction(() =>
    database.exec(`
      DROP TABLE IF EXISTS spool_shares;
      CREATE INDEX spool_by_customer ON spool (kind, customer, seq);
      CREATE TABLE spool_shares (customer TEXT PRIMARY KEY, bytes INTEGER NOT NULL) WITHOUT ROWID;
      INSERT INTO spool_shares
      SELECT customer, total(octet_length(json)) FROM spool WHERE kind = 'result' GROUP BY customer;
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
    kind TEXT NOT NULL CHECK (kind IN ('result', 'overdue', 'late', 'control', 'route', 'attempt')),
    id TEXT NOT NULL,
    json TEXT NOT NULL,
    customer TEXT NOT NULL DEFAULT '',
    UNIQUE (kind, id)
  )`

/** Rebuilds an older table whose CHECK bars newer records, with its rows. SQLite cannot alter a CHECK. */
function migrateTable(store: Store): void {
  const { database } = store
  const made = database.prepare("SELECT sql FROM sqlite_master WHERE type = 'table' AND name = 'spool'").get()
  if (made === undefined || String(made.sql).includes("'attempt'")) return
  const columns = database.prepare("SELECT group_concat(name) AS names FROM pragma_table_info('spool')").get()
  // The triggers and the index stay with the old table, so the copied rows are not counted twice.
  store.transaction(() =>
    database.exec(`
      ALTER TABLE spool RENAME TO spool_before;
      ${spoolTable};
      INSERT INTO spool (${columns?.names}) SELECT ${columns?.names} FROM spool_before;
      DROP TABLE spool_before;`),
  )
}
