/** The table of every list. Where it is too narrow for columns, each row becomes a card. */
import type { ComponentChildren } from 'preact'
import { amount } from '../../core/text/numbers.ts'
import { useSession } from '../state/session.tsx'
import { readSorting, type SortValue, sortedBy } from '../state/sorting.ts'
import { SortHeading } from './sort-heading.tsx'

export type Column<Row> = {
  label: string
  cell: (row: Row) => ComponentChildren
  /** Figures are aligned to the right. */
  isFigure?: boolean
  /** `name` goes into the URL. A table that can be sorted needs a column `status`, by which it begins. */
  sort?: { name: string; by: (row: Row) => SortValue }
}

type Props<Row> = {
  label: string
  /** The first names the row. */
  columns: readonly (Column<Row> | false)[]
  rows: readonly Row[]
  keyOf: (row: Row) => string | number
  /** The list has further rows that are not loaded. */
  isPartial?: boolean
}

export function Table<Row>({ label, rows, keyOf, isPartial = false, ...props }: Props<Row>) {
  const { params } = useSession().route
  const columns = props.columns.filter((column) => column !== false)
  const sorts = columns.flatMap(({ sort }) => sort ?? [])
  const names = sorts.map(({ name }) => name)
  const sorting = readSorting(params.sort, names, 'status')
  const sort = sorts.find(({ name }) => name === sorting.column)
  const isReordered = sort !== undefined && (sort.name !== 'status' || sorting.isReversed)
  const heading = (column: Column<Row>) =>
    column.sort ? (
      <SortHeading
        key={column.label}
        column={column.sort.name}
        label={column.label}
        sorting={sorting}
        class={classOf(column)}
      />
    ) : (
      <th key={column.label} scope="col" class={classOf(column)}>
        {column.label}
      </th>
    )
  return (
    <>
      {isReordered && isPartial && (
        <p class="searched">Only these {amount(rows.length)} are sorted. Show more, or filter the list.</p>
      )}
      <table class={sort ? 'table sortable' : 'table'} aria-label={label}>
        <thead>
          <tr>{columns.map(heading)}</tr>
        </thead>
        <tbody>
          {(isReordered ? sortedBy(rows, sort.by, sorting.isReversed) : rows).map((row) => (
            <tr key={keyOf(row)}>{columns.map((column, index) => cellOf(column, row, index === 0))}</tr>
          ))}
        </tbody>
      </table>
    </>
  )
}

const classOf = ({ isFigure }: { isFigure?: boolean }) => (isFigure ? 'figure num' : undefined)

const cellOf = <Row,>(column: Column<Row>, row: Row, isName: boolean) =>
  isName ? (
    <th key={column.label} scope="row">
      {column.cell(row)}
    </th>
  ) : (
    <td key={column.label} data-label={column.label} class={classOf(column)}>
      <div>{column.cell(row)}</div>
    </td>
  )

export const byId = ({ id }: { id: string }): string => id
