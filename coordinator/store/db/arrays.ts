/** Passes a column of many rows as one parameter, in forms that the driver need not scan for quoting. */
import type { Part, Sql } from './connection.ts'

/** A PostgreSQL array literal. Only for ids, numbers and words that need no quotes. */
export const arrayOf = <T>(rows: T[], read: (row: T) => string | number | null): string =>
  `{${rows.map((row) => read(row) ?? 'null').join(',')}}`

/** An array of strings without line breaks, such as JSON. The final break preserves a lone empty string. */
export const linesOf = <T>(sql: Sql, rows: T[], read: (row: T) => string): Part =>
  sql`trim_array(string_to_array(${`${rows.map(read).join('\n')}\n`}, chr(10)), 1)`
