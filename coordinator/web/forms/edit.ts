/** A form's values, and the stored version that they are an edit of. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { type Node, settable } from '../../contract/expectation.ts'
import type { Version } from './save-changes.ts'
import { changes, type Edit, followed, type Values, withValue } from './values.ts'

type Options = {
  schema: Node
  initial: object
  draft: Values | undefined
  /** Whether `initial` is a stored item, which may be loaded again. Otherwise it has only first values. */
  follows: boolean
}

const put = (values: Values, field: string, value: unknown) =>
  (withValue(values, field, value) ?? {}) as Values

export function useEdit({ schema, initial, draft, follows }: Options) {
  const read = (item: object) => settable(schema, item) as Values
  const stored = read(initial)
  const [edit, setEdit] = useState<Edit>({ before: stored, values: { ...stored, ...draft } })
  const seen = useRef<Version>(initial)
  const version = follows ? JSON.stringify([stored, (initial as Version).etag]) : ''
  const shown = useRef(version)
  useLayoutEffect(() => {
    if (shown.current === version) return
    shown.current = version
    const edited = changes(edit.before, edit.values)
    const isContested = Object.keys(changes(read(seen.current), stored)).some((name) => name in edited)
    // With the old ETag, saving reports the conflict instead of overwriting the other change.
    seen.current = isContested ? { ...seen.current, ...followed(edit, stored).before } : initial
    setEdit((old) => followed(old, stored))
  }, [version])
  return {
    ...edit,
    seen,
    set: (field: string, value: unknown) =>
      setEdit((old) => ({ ...old, values: put(old.values, field, value) })),
    forget: (field: string) => setEdit((old) => ({ ...old, before: put(old.before, field, undefined) })),
    /** The ETag stays stale, so their other changes are compared again at the next attempt. */
    takeTheirs(theirs: Values) {
      seen.current = { ...seen.current, ...theirs }
      setEdit(({ before, values }) => ({
        before: { ...before, ...theirs },
        values: { ...values, ...theirs },
      }))
    },
    /** `sent`: the values when they were submitted. What has been typed since then stays. */
    takeSaved(saved: object, sent: Values) {
      seen.current = saved
      // A form may have only a part of the item.
      const own = Object.entries(read(saved)).filter(([name]) => name in initial || name in sent)
      const before = Object.fromEntries(own)
      setEdit(({ values }) => ({ before, values: followed({ before: sent, values }, before).values }))
    },
  }
}
