/** The order of a table, which is kept in the URL. Pure. */
export type Sorting = { column: string; isReversed: boolean }
export type SortValue = string | number | null

/** Parses the URL parameter, such as `uptime`, or `-uptime` for reverse order. */
export function readSorting<Name extends string>(text = '', columns: readonly Name[], initial: Name) {
  const column = columns.find((name) => text === name || text === `-${name}`) ?? initial
  return { column, isReversed: text === `-${column}` }
}

const { compare } = new Intl.Collator('en', { numeric: true })

/** Rows without a value come last in both directions. */
export function sortedBy<Row>(rows: readonly Row[], sortValue: (row: Row) => SortValue, isReversed: boolean) {
  const sign = isReversed ? -1 : 1
  return rows.toSorted((a, b) => {
    const x = sortValue(a)
    const y = sortValue(b)
    if (x === null || y === null) return Number(x === null) - Number(y === null)
    return sign * (typeof x === 'number' && typeof y === 'number' ? x - y : compare(String(x), String(y)))
  })
}
