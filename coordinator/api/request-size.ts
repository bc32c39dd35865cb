/**
 * Limits the size and depth of a request before schema validation. Validation is recursive and collects all
 * errors, so it would run patterns and `uniqueItems` even on values that it has already found too large.
 */

import { pemCharsMax } from '../contract/monitors/login.ts'
import { type FieldError, RequestError } from '../manage/errors.ts'
import type { ApiServer } from './context.ts'

/** The deepest valid value has 7 levels: `monitors.0.target.mailbox.auth.oauth.scope`. */
export const depthMax = 16
/** The largest valid request, a mail system with 20 monitors, has about 700. */
export const usualValuesMax = 2000
/** In UTF-16 code units. The longest valid text is a search of 400 characters. */
export const textLengthMax = 1000
/** Certificates, keys and tokens are longer. No pattern runs on them. */
const longTexts: readonly (string | undefined)[] = ['ca', 'private_key', 'refresh_token']

export function limitRequestSize(app: ApiServer): void {
  app.addHook('preValidation', async ({ query, body, routeOptions }) => {
    const { takesFile, fileField, valuesMax, textMax } = routeOptions.config
    const error =
      sizeError(query, 'query', usualValuesMax, textMax) ??
      sizeError(takesFile ? {} : withoutFile(body, fileField), 'body', valuesMax, textMax)
    if (error !== undefined) throw new RequestError([error])
  })
}

function withoutFile(body: unknown, field: string | undefined): unknown {
  const members = body as Record<string, unknown> | null | undefined
  return field !== undefined && typeof members?.[field] === 'string' ? { ...members, [field]: '' } : body
}

/** Returns the first limit that `whole` exceeds. `name` is the field name for an error at the top level. */
export function sizeError(
  whole: unknown,
  name: string,
  valuesMax = usualValuesMax,
  textMax = textLengthMax,
): FieldError | undefined {
  let values = 0
  const visit = (value: unknown, path: readonly string[]): FieldError | undefined => {
    const error = (message: string) => ({ field: path.join('.') || name, message })
    if (typeof value === 'string' && longTexts.includes(path.at(-1)))
      return value.length > pemCharsMax
        ? error(`is too long: the limit is ${pemCharsMax} characters`)
        : undefined
    if (typeof value === 'string' && value.length > textMax)
      return error(`is too long: no text in a request may have more than ${textMax} characters`)
    if (typeof value !== 'object' || value === null) return undefined
    if (path.length >= depthMax) return error(`is nested too deeply: a request may have ${depthMax} levels`)
    values += Array.isArray(value) ? value.length : Object.keys(value).length
    if (values > valuesMax) return error(`has too many entries: a request may have ${valuesMax} in all`)
    for (const [key, member] of Object.entries(value)) {
      if (key.length > textLengthMax) return error('has a field whose name is too long')
      const inside = visit(member, [...path, key])
      if (inside !== undefined) return inside
    }
    return undefined
  }
  return visit(whole, [])
}
