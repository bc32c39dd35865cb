import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import type { Suspension as Shown } from '../../contract/access/customers.ts'
import { readSuspension, type Suspension } from '../../store/access/suspension.ts'
import { type RouteContext, read } from '../context.ts'
import type { Identity } from './auth.ts'

export const showSuspension = ({ suspended_at, suspension_notice }: Suspension): Static<typeof Shown> =>
  suspended_at === null ? null : { since: isoTime(suspended_at), notice: suspension_notice }

/** Not cached with the identity, so that it applies at once on every coordinator. */
export async function suspensionOf(context: RouteContext, { customer_id }: Pick<Identity, 'customer_id'>) {
  const row = customer_id && (await read(context, customer_id, (sql) => readSuspension(sql, customer_id)))
  return row ? showSuspension(row) : null
}

export async function refuseIfSuspended(context: RouteContext, identity: Identity): Promise<void> {
  const suspension = await suspensionOf(context, identity)
  if (suspension === null) return
  const advice = suspension.notice ?? 'Contact your provider'
  throw new MailscoutError('CUSTOMER_SUSPENDED', `This account is suspended, and can only be read. ${advice}`)
}
