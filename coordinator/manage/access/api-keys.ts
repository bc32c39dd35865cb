import { createHash } from 'node:crypto'
import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { type Runtime, uuidv7 } from '../../../common/runtime.ts'
import type { ApiKeyChange, NewApiKey } from '../../contract/access/api-keys.ts'
import {
  type ApiKeyRow,
  findApiKey,
  insertApiKey,
  renameApiKey,
  revokeApiKey,
} from '../../store/access/api-keys.ts'
import { deleteSessionsOfKey } from '../../store/access/sessions.ts'
import { type Actor, audit, type ById, customerOf, type Tx } from '../actor.ts'
import { fieldError, found } from '../errors.ts'
import { requireCustomer } from './known-customer.ts'
import { withinLimits } from './limits.ts'

export function makeApiKey(runtime: Runtime): { id: string; key: string; secret_hash: string } {
  const id = uuidv7(runtime)
  const key = `msk_${id}_${Buffer.from(runtime.randomBytes(32)).toString('base64url')}`
  return { id, key, secret_hash: hashKey(key) }
}

export const hashKey = (key: string): string => createHash('sha256').update(key).digest('base64url')

/** The customer that will own the requested key, or null if the key sees all customers. */
export function ownerOfNewKey(
  actor: Actor,
  { scope, customer_id: named }: Static<typeof NewApiKey>,
): string | null {
  if (scope !== 'operator' && !(scope === 'read' && named === null))
    return customerOf(actor, named ?? undefined)
  if (actor.scope !== 'operator')
    throw new MailscoutError('FORBIDDEN', "Only an operator may create an operator's key", { field: 'scope' })
  if (named)
    throw fieldError(
      'customer_id',
      "cannot be given with scope operator: an operator's key belongs to no customer",
    )
  return null
}

/** `key` is not stored, and cannot be shown again. */
export async function createApiKey(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewApiKey>,
): Promise<{ row: ApiKeyRow; key: string }> {
  const { scope, name = null } = input
  const customer_id = ownerOfNewKey(actor, input)
  if (customer_id !== null) await requireCustomer(tx.sql, customer_id)
  const { id, key, secret_hash } = makeApiKey(tx.runtime)
  const insert = () => insertApiKey(tx.sql, { id, customer_id, scope, name, secret_hash })
  const row = await (customer_id === null
    ? insert()
    : withinLimits(tx, { customer_id }, ['api_keys'], insert))
  await audit(tx, actor, 'api_key.create', row, { scope, name })
  return { row, key }
}

export async function changeApiKey(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof ApiKeyChange>,
): Promise<ApiKeyRow> {
  const row = { ...found(await findApiKey(tx.sql, actor.customer_id, id), 'API key'), ...change }
  await renameApiKey(tx.sql, id, row.name)
  await audit(tx, actor, 'api_key.change', row, change)
  return row
}

export async function removeApiKey(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const { customer_id } = found(await revokeApiKey(tx.sql, actor.customer_id, id), 'API key')
  await deleteSessionsOfKey(tx.sql, id)
  await audit(tx, actor, 'api_key.revoke', { id, customer_id })
}
