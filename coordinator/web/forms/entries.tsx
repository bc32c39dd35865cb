/** A list in a form, such as a contact's destinations, with the buttons that add, move and remove entries. */
import type { ComponentChildren } from 'preact'
import { useField } from './fields.tsx'
import { labelOf } from './labels.ts'

type Props = {
  name: string
  one: string
  blank: object
  /** The order matters, so entries can be moved. */
  ordered?: boolean
  children: (name: string) => ComponentChildren
}

export function useEntries(name: string) {
  const { node, value = [], set } = useField({ name })
  const entries = value as unknown[]
  return {
    entries,
    max: node.maxItems,
    isFull: entries.length >= (node.maxItems ?? Number.POSITIVE_INFINITY),
    canRemove: entries.length > (node.minItems ?? 0),
    add: (blank: object) => set([...entries, blank]),
    remove: (index: number) => set(entries.toSpliced(index, 1)),
    moveUp: (index: number) => set(entries.toSpliced(index - 1, 2, entries[index], entries[index - 1])),
  }
}

export function Entries({ name, one, blank, ordered = false, children }: Props) {
  const { entries, max, isFull, canRemove, add, remove, moveUp } = useEntries(name)
  return (
    <>
      {entries.map((_, index) => (
        <fieldset key={index} class="entry field-wide">
          <legend class="hidden">{`${labelOf(one)} ${index + 1}`}</legend>
          <div class="fields">{children(`${name}.${index}`)}</div>
          {canRemove && (
            <p class="entry-tools">
              {ordered && index > 0 && (
                <EntryButton label={`Move ${one} ${index + 1} up`} sign="↑" act={() => moveUp(index)} />
              )}
              <EntryButton label={`Remove ${one} ${index + 1}`} sign="✕" act={() => remove(index)} />
            </p>
          )}
        </fieldset>
      ))}
      {isFull ? (
        <p class="field-wide field-hint">There can be no more than {max}.</p>
      ) : (
        <p class="field-wide">
          <button type="button" class="button" onClick={() => add(blank)}>
            Add {one}
          </button>
        </p>
      )}
    </>
  )
}

export const EntryButton = ({ label, sign, act }: { label: string; sign: string; act: () => void }) => (
  <button type="button" class="button button-quiet" aria-label={label} title={label} onClick={act}>
    {sign}
  </button>
)
