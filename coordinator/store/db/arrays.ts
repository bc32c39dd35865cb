/** Columns of many rows as parameters, in forms that save the driver from looking for characters to quote. */
import type { Part, Sql } from './connection.ts'

/** An array in PostgreSQL's own notation. Only for ids, numbers and words that need no quotes. */
export const arrayOf = <T>(rows: T[], read: (row: T) => string | number | null): string =>
  `{${rows.map((row) => read(row) ?? 'null').join(',')}}`

/** A text array of texts without line breaks, such as JSON. The last break keeps a lone empty text. */
export const linesOf = <T>(sql: Sql, rows: T[], read: (row: T) => string): Part =>
  sql`trim_array(string_to_array(${`${rows.map(read).join('\n')}\n`}, chr(10)), 1)`
