/**
 * postgres.js fills each row by column name. Beyond about 16 columns, V8 then turns the row into a hash
 * table, which is several times larger and slower to read, unless an object with these names already exists.
 * So one such object is kept for as long as its statement is.
 */
import type { Query } from './deadlines.ts'

const shapes = new WeakMap<object, object>()

export function keepRowShape(query: Query): void {
  const { resolve } = query
  query.resolve = (answer) => {
    const columns = (answer as { columns?: { name: string }[] | null } | undefined)?.columns
    if (columns)
      shapes.getOrInsertComputed(columns, () => Object.fromEntries(columns.map(({ name }) => [name, null])))
    resolve(answer)
  }
}
