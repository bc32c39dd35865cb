/** Reports a URL that leads to an address which is not allowed, as an error of its field. */

import { readUrl } from '../../channels/fields.ts'
import { type Network, type Refusal, resolvedRefusal } from '../../channels/http/network.ts'
import { isMasked } from '../../channels/stored-destination.ts'
import { unusableUrl } from '../../core/text/field-errors.ts'
import { type FieldError, RequestError } from '../errors.ts'

export function refusalError(field: string, refusal: Refusal): FieldError {
  const error = {
    field,
    message: unusableUrl(refusal.reason),
    ...(refusal.allowable.length > 0 && { allowable_addresses: refusal.allowable }),
  }
  return refusal.private ? { ...error, code: 'private_address', params: refusal.private } : error
}

/** Looks up the hosts of newly entered URLs. Call it outside a transaction, because DNS may be slow. */
export async function checkHostNames(
  typed: readonly { field: string; text: string }[],
  network: Network,
): Promise<void> {
  const checked = typed.map(async ({ field, text }) => {
    const url = newUrlIn(text)
    const refusal = url && (await resolvedRefusal(url, network))
    return refusal === null ? [] : [refusalError(field, refusal)]
  })
  const errors = (await Promise.all(checked)).flat()
  if (errors.length > 0) throw new RequestError(errors)
}

function newUrlIn(text: string): URL | null {
  try {
    return isMasked(text) ? null : readUrl(text)
  } catch {
    // Saving reports this, if the field must be a URL.
    return null
  }
}
