import { teamId } from '../../core/access/team.ts'
import type { Account } from '../../core/incidents/account/account.ts'
import type { NotificationKind } from '../../core/notifications/alert.ts'
import type { ClaimedNotification } from '../../store/notifications/outbox.ts'
import type { DatabaseContext } from '../context.ts'
import { readAccount } from '../incidents/account.ts'

const endKinds: readonly NotificationKind[] = ['resolved', 'unconfirmed_resolved', 'past']

/** An e-mail about the end of an incident has its account, and goes out without one that fails. */
export async function accountFor(
  { database, logger }: DatabaseContext,
  { id, channel, kind, customer_id, incident_id, recipient }: ClaimedNotification,
): Promise<Account | undefined> {
  if (channel !== 'email' || !endKinds.includes(kind) || customer_id === null || incident_id === null)
    return undefined
  const reader = customer_id === teamId || recipient === 'operator' ? 'operator' : 'customer'
  try {
    return await readAccount(database.system, { customer_id, id: incident_id }, reader)
  } catch (err) {
    logger.error({ err, page: id }, 'an e-mail lacks the account of its incident')
    return undefined
  }
}
