/**
 * The only interface to postgres.js. The folder `driver` works around these gaps in version 3.4:
 *
 * - dial: it has no CA files, client certificates or channel binding, and may keep using a former primary.
 * - deadlines.ts: it waits forever on a connection that has gone silent.
 * - transaction.ts: it ends the process when a transaction loses its connection.
 * - driver.ts: it can send other callers' statements into an open transaction.
 * - row-gap.ts: after a statement that failed midway, it misplaces the rows of the next.
 * - pool.ts: it cannot be made to drop its connections.
 *
 * How values look in rows and parameters:
 *
 * - Times (timestamptz) are numbers, whole milliseconds since the epoch, in rows and in parameters. The
 *   database keeps microseconds, which are cut off on the way out. So compare times inside SQL, or by `>=`
 *   and `<`, never by `=`. ±Infinity is PostgreSQL's `infinity`.
 * - int8 (bigint columns, count(*)) is a number. A value beyond 2^53 is an error, never a rounded number.
 * - numeric is text, because not every value fits a number: write `sum(x)::float8` or `::int8`.
 * - date is text, `2026-11-23`. Timestamps without time zone are not used.
 * - jsonb takes and gives any JSON value. Pass the value or `sql.json(value)`, never a stringified one,
 *   which would be stored as a JSON string.
 * - Arrays of text, numbers, uuids and times are passed with a cast:
 *   `unnest(${ids}::uuid[], ${times}::timestamptz[])`. Arrays of booleans need `sql.array(values, 16)`.
 *   A list of JSON documents is passed as one document: `jsonb_to_recordset(${sql.json(rows)})`.
 */
export { readDatabaseUrl, withDefaults } from './driver/dial/url.ts'
export type { DatabaseAddress, Part, Session, Sql, SqlPool } from './driver/pool.ts'
export { connect, describeAddress } from './driver/pool.ts'
export { setStatementTimeout } from './driver/transaction.ts'
