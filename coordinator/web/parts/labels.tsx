/** Shows labels, and filters lists by them. */
import { useId } from 'preact/hooks'
import { type Labels, labelPairs, readLabelFilter } from '../../core/access/labels.ts'
import { withQuery } from '../links.ts'
import { useSession } from '../state/session.tsx'

/** Each leads to the monitors that have it. */
export const LabelLinks = ({ labels }: { labels: Labels }) =>
  labelPairs(labels).map((label) => (
    <a key={label} class="label-link" href={withQuery('#/', { label })}>
      {label}
    </a>
  ))

/** `known`: the labels to suggest. Without any, the filter is shown only while it is set. */
export function LabelFilter({ known }: { known: readonly Labels[] }) {
  const { route, setParams } = useSession()
  const id = useId()
  const pairs = [...new Set(known.flatMap(labelPairs))].toSorted()
  if (pairs.length === 0 && !route.params.label) return null
  return (
    <div class="field">
      <label for={`${id}-input`}>Label</label>
      <input
        id={`${id}-input`}
        type="search"
        list={id}
        placeholder={`e.g. ${pairs[0] ?? 'server=mx7'}`}
        maxLength={400}
        value={route.params.label ?? ''}
        onInput={(event) => setParams({ label: event.currentTarget.value })}
      />
      <datalist id={id}>
        {pairs.map((pair) => (
          <option key={pair} value={pair} />
        ))}
      </datalist>
      {route.params.label && !readLabelFilter(route.params.label) && (
        <p class="field-hint" role="status">
          Type NAME=VALUE
        </p>
      )}
    </div>
  )
}
