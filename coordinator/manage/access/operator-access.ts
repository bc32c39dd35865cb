/** Lists who sees all customers, and limits them to one. */
import { MailscoutError } from '../../../common/errors.ts'
import { secondCustomerNotes } from '../../core/access/operator-access.ts'
import { teamId } from '../../core/access/team.ts'
import { lockAccount } from '../../store/access/accounts.ts'
import { lockCounts } from '../../store/access/customer-limits.ts'
import { listHolders, listOldestCustomers, moveToCustomer } from '../../store/access/operator-access.ts'
import { deleteSessionsOfKey } from '../../store/access/sessions.ts'
import type { Sql } from '../../store/db/connection.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { found } from '../errors.ts'
import { requireCustomer } from './known-customer.ts'
import { withinLimits } from './limits.ts'
import { requireUnchangedAccess } from './people.ts'
import { moveSecondFactor } from './second-factor.ts'

type Reader = Pick<Actor, 'key_id'> | null

const othersThan = async (sql: Sql, reader: Reader) =>
  (await listHolders(sql)).filter(({ id }) => id !== reader?.key_id)

export async function readOperatorAccess(sql: Sql, reader: Reader) {
  const [first_customer = null] = await listOldestCustomers(sql, 1)
  return { first_customer, holders: await othersThan(sql, reader) }
}

/** Says who else will see new customers, if there was only one before the `added` ones. */
export async function notesOnNewCustomers(sql: Sql, reader: Reader, added: number): Promise<string[]> {
  const [first, ...others] = await listOldestCustomers(sql, added + 2)
  if (first === undefined || others.length !== added) return []
  return secondCustomerNotes(await othersThan(sql, reader), first.name)
}

/** Nobody can limit themselves, so an administrator is always left. */
export async function limitAccess(
  tx: Tx,
  actor: Actor,
  { id, customer_id }: ById & { customer_id: string },
): Promise<void> {
  const { sql } = tx
  await lockCounts(sql, teamId)
  await requireUnchangedAccess(sql, actor)
  if (id === actor.key_id)
    throw new MailscoutError('CONFLICT', 'You cannot limit your own access: ask another administrator')
  const holder = (await listHolders(sql)).find((one) => one.id === id)
  const { kind, name } = found(holder, 'person or key that sees all customers')
  if (kind === 'single_sign_on')
    throw new MailscoutError('CONFLICT', 'This role comes from MAILSCOUT_OIDC_ROLES: change the rule there')
  await requireCustomer(sql, customer_id)
  const account = await lockAccount(sql, id)
  const move = () => moveToCustomer(sql, id, customer_id)
  if (!(await withinLimits(tx, { customer_id }, [account ? 'accounts' : 'api_keys'], move)))
    throw new MailscoutError('CONFLICT', 'This address has an account with that customer: remove this one')
  if (account) await moveSecondFactor(tx, account, customer_id)
  await deleteSessionsOfKey(sql, id)
  await audit(tx, actor, account ? 'person.limit' : 'api_key.limit', { id, customer_id }, { name })
}
