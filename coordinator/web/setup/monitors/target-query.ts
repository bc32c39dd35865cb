/** A target as query parameters for `GET /monitors/preview`. Never includes a password. */
import { allowsLegacyTls } from '../../../core/monitors/setting-warnings.ts'
import { valueAt } from '../../forms/values.ts'
import type { Params } from '../../links.ts'

export function targetQuery(target: unknown): Params {
  const text = (name: string) => {
    const value = valueAt(target, name)
    // A pasted URL may include a login.
    return typeof value === 'string' ? value.replace(name === 'address' ? '' : /^.*@/s, '') : undefined
  }
  return {
    address: text('address'),
    host: text('host'),
    mailbox_host: text('mailbox.host'),
    submission_host: text('submission.host'),
    legacy_tls: allowsLegacyTls(target ?? {}) ? 'true' : undefined,
  }
}
