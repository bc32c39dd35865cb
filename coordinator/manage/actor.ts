/**
 * Shared types and helpers for changes. A change is a function of (transaction, actor, input): it checks the
 * rules, writes the rows and an audit log entry, and knows nothing of HTTP. The input has passed its schema
 * in `contract`, and the caller has checked that the actor may use the operation at all.
 */

import { MailscoutError } from '../../common/errors.ts'
import { uuidv7 } from '../../common/runtime.ts'
import type { KeyScope } from '../core/access/roles.ts'
import type { DatabaseContext } from '../flow/context.ts'
import type { SetupFacts } from '../flow/monitors/installation.ts'
import type { ReadSecretKeys } from '../settings/keys/secret-keys.ts'
import type { CoordinatorKeys } from '../settings/keys/signing-keys.ts'
import { insertAudits } from '../store/access/audit-log.ts'
import type { Sql } from '../store/db/connection.ts'
import { fieldError } from './errors.ts'

export type ManageContext = DatabaseContext & {
  keys: Pick<CoordinatorKeys, 'rootX' | 'rootKid'>
  secretKeys: ReadSecretKeys
  /** Without it, nothing is looked up in DNS. */
  setup?: Pick<SetupFacts, 'dnsServers' | 'publicUrl' | 'isDemo'>
}

/** An open transaction. The caller commits it, or rolls it back for a dry run. */
export type Tx = ManageContext & {
  sql: Sql
  /** The caller checks the customer's limits after all its changes, so one object can replace another. */
  countsAtEnd?: true
  /** A first contact does not become the one that gets alerts about Mailscout. */
  keepsOperatorContact?: true
}

export type Actor = {
  key_id: string
  scope: KeyScope
  /** Null for an operator, who sees all customers. */
  customer_id: string | null
  /** The name shown in the audit log and in incidents. */
  name: string
}

/** Mailscout itself. The audit log shows no key for it. */
export const systemActor: Actor = { key_id: '', scope: 'operator', customer_id: null, name: 'Mailscout' }

export type ById = { id: string }

/** The customer for whom something is created. An operator must name it, and a customer's key implies it. */
export function customerOf({ customer_id: own }: Actor, named: string | undefined): string {
  const field = 'customer_id'
  if (own !== null && named !== undefined && named !== own)
    throw new MailscoutError('FORBIDDEN', 'This key belongs to another customer: omit customer_id', { field })
  const customerId = own ?? named
  if (customerId !== undefined) return customerId
  throw fieldError(field, "is required with an operator's key")
}

type Audited = { id: string; customer_id?: string | null; about_ids?: string[] }

/** `action` is `KIND.VERB`, and the log names the object as `KIND ID`. `detail` must hold no secret. */
export const audit = (
  tx: Tx,
  actor: Actor,
  action: `${string}.${string}`,
  subject: Audited,
  detail: object = {},
): Promise<void> => auditAll(tx, actor, action, [{ subject, detail }])

export function auditAll(
  { sql, runtime }: Tx,
  { name, key_id }: Actor,
  action: `${string}.${string}`,
  entries: readonly { subject: Audited; detail: object }[],
): Promise<void> {
  const common = { actor: name, api_key_id: key_id || null, action }
  const lines = entries.map(({ subject: { id, customer_id = null, about_ids }, detail }) => {
    const object = `${action.split('.')[0]} ${id}`
    return { id: uuidv7(runtime), customer_id, object, about_ids, detail: { ...detail }, ...common }
  })
  return insertAudits(sql, lines)
}

/** Reads a row again once it is locked, so that the change starts from what is stored. */
export async function readLocked<Row>(
  read: () => Promise<Row>,
  lock: (row: Row) => Promise<unknown>,
): Promise<Row> {
  await lock(await read())
  return read()
}
