import { useSession } from '../state/session.tsx'
import type { Sorting } from '../state/sorting.ts'

type Props = { column: string; label: string; sorting: Sorting; class?: string | undefined }

/** A column heading that sorts by its column, and then reverses the order. Lists begin sorted by status. */
export function SortHeading({ column, label, sorting, class: name }: Props) {
  const { setParams } = useSession()
  const isSorted = sorting.column === column
  const next = isSorted && !sorting.isReversed ? `-${column}` : column
  return (
    <th
      scope="col"
      class={name}
      aria-sort={isSorted ? (sorting.isReversed ? 'descending' : 'ascending') : undefined}
    >
      <button type="button" class="sort" onClick={() => setParams({ sort: next === 'status' ? '' : next })}>
        {label}
        {isSorted && <span aria-hidden="true">{sorting.isReversed ? ' ↓' : ' ↑'}</span>}
      </button>
    </th>
  )
}
