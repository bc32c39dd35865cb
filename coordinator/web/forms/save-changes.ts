/** Saves a form's changes without overwriting what somebody else has changed since it was opened. */
import { type Node, settable } from '../../contract/expectation.ts'
import { isStale } from '../api/problem.ts'
import { changes, type Values } from './values.ts'

/** The compiler checks a form's `request`. What the user enters is checked by that request's schema. */
export type FormApi = {
  get<T>(path: string): Promise<T>
  send<T>(method: string, path: string, body: Values, idempotencyKey: string): Promise<T>
  patch<T>(path: string, body: Values, etag: string): Promise<T>
}

/** A resource as the form last saw it. It may have only the fields of the form. */
export type Version = { etag?: string }

/**
 * `theirs`: the current values of the fields that both have changed. A change to other fields is no conflict,
 * so the request is repeated with the new ETag.
 */
export async function saveChanges<T>(
  api: FormApi,
  { path, schema }: { path: string; schema: Node },
  seen: Version,
  body: Values,
): Promise<{ saved: T } | { theirs: Values }> {
  try {
    return { saved: await api.patch<T>(path, body, seen.etag ?? '*') }
  } catch (error) {
    if (!isStale(error)) throw error
  }
  const current = await api.get<Version>(path)
  const now = settable(schema, current) as Values
  const changed = changes(settable(schema, seen) as Values, now)
  const both = Object.keys(body).filter((name) => name in changed)
  if (both.length > 0) return { theirs: Object.fromEntries(both.map((name) => [name, now[name]])) }
  return { saved: await api.patch<T>(path, body, current.etag ?? '*') }
}
