/** The spool's tables. */
import type { Store } from '../store.ts'

/**
 * Triggers maintain the size, so it stays correct after a rollback and the rows never need counting. The
 * shares are the size of each customer's results. Results without a customer are counted together.
 */
const tables = `
  CREATE TABLE IF NOT EXISTS spool (
    seq INTEGER PRIMARY KEY AUTOINCREMENT,
    kind TEXT NOT NULL CHECK (kind IN ('result', 'overdue', 'late', 'control', 'route', 'attempt')),
    id TEXT NOT NULL,
    json TEXT NOT NULL,
    customer TEXT NOT NULL DEFAULT '',
    UNIQUE (kind, id)
  );
  CREATE INDEX IF NOT EXISTS spool_by_age ON spool (kind, seq);
  CREATE INDEX IF NOT EXISTS spool_by_customer ON spool (kind, customer, seq);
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
  CREATE TABLE IF NOT EXISTS spool_shares (customer TEXT PRIMARY KEY, bytes INTEGER NOT NULL) WITHOUT ROWID;
  CREATE TRIGGER IF NOT EXISTS share_grows AFTER INSERT ON spool WHEN NEW.kind = 'result' BEGIN
    INSERT INTO spool_shares VALUES (NEW.customer, octet_length(NEW.json))
    ON CONFLICT (customer) DO UPDATE SET bytes = bytes + excluded.bytes;
  END;
  CREATE TRIGGER IF NOT EXISTS share_shrinks AFTER DELETE ON spool WHEN OLD.kind = 'result' BEGIN
    UPDATE spool_shares SET bytes = bytes - octet_length(OLD.json) WHERE customer = OLD.customer;
  END;`

/**
 * A spool of 0.6 or earlier is known by its CHECK. `user_version` cannot tell it apart: every release has
 * written 1, and refuses a higher number after a roll-back.
 */
export function createTables(store: Store): void {
  const { database } = store
  const made = database.prepare("SELECT sql FROM sqlite_master WHERE type = 'table' AND name = 'spool'").get()
  const isOld = made !== undefined && !String(made.sql).includes("'attempt'")
  if (isOld) rebuild(store)
  else database.exec(tables)
}

/** SQLite cannot alter a CHECK, so the rows are copied, and the triggers count them again. */
function rebuild({ database, transaction }: Store): void {
  const columns = database.prepare("SELECT group_concat(name) AS names FROM pragma_table_info('spool')").get()
  transaction(() =>
    database.exec(`
      CREATE TABLE spool_before AS SELECT * FROM spool;
      DROP TABLE spool;
      DROP TABLE IF EXISTS spool_size;
      DROP TABLE IF EXISTS spool_shares;
      ${tables}
      INSERT INTO spool (${columns?.names}) SELECT * FROM spool_before;
      DROP TABLE spool_before;`),
  )
}
