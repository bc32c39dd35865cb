import type { Static } from 'typebox'
import { errorMessage, MailscoutError } from '../../common/errors.ts'
import { uuidv7 } from '../../common/runtime.ts'
import type { ContactChange, NewContact } from '../contract/contacts.ts'
import { readPhone } from '../core/sms/phone-numbers.ts'
import { findCustomer } from '../store/access/customers.ts'
import {
  type ContactMethod,
  type ContactRow,
  deleteContact,
  findContact,
  insertContact,
  lockContactForChange,
  replaceContact,
} from '../store/alerts/contacts.ts'
import { monitorIdsWithContact, policiesWithContact } from '../store/alerts/escalation-policies.ts'
import { amendPaging } from '../store/alerts/incident-steps.ts'
import type { Sql } from '../store/db/connection.ts'
import { type Actor, audit, type ById, customerOf, readLocked, type Tx } from './actor.ts'
import { type FieldFault, fieldFault, found, RequestFault } from './faults.ts'
import { levelOf } from './known-customer.ts'

export async function createContact(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewContact>,
): Promise<ContactRow> {
  const { name, methods } = input
  const customer_id = customerOf(actor, input.customer_id)
  await checkMethods(tx.sql, customer_id, methods, [])
  const contact = { id: uuidv7(tx.runtime), customer_id, name, methods: withIds(tx, methods, []) }
  await insertContact(tx.sql, contact)
  await audit(tx, actor, 'contact.create', contact, { name, methods })
  return contact
}

export async function changeContact(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof ContactChange>,
): Promise<ContactRow> {
  const { sql } = tx
  const before = await lockedContact(sql, actor, id)
  const { customer_id } = before
  const contact = { ...before, name: change.name ?? before.name }
  if (change.methods !== undefined) {
    await checkMethods(sql, customer_id, change.methods, before.methods)
    contact.methods = withIds(tx, change.methods, before.methods)
    // Before the methods change: whoever takes a step locks its incident first, and the methods after it.
    await amendPaging(sql, customer_id, await monitorIdsWithContact(sql, customer_id, id))
  }
  await replaceContact(sql, contact)
  await audit(tx, actor, 'contact.change', contact, change)
  return contact
}

export async function removeContact(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const contact = await lockedContact(tx.sql, actor, id)
  const policies = await policiesWithContact(tx.sql, contact.customer_id, id)
  if (policies.length > 0)
    throw new MailscoutError(
      'CONFLICT',
      `The contact is used by ${policies.join(', ')}: remove it there first`,
    )
  await deleteContact(tx.sql, contact.customer_id, id)
  await audit(tx, actor, 'contact.delete', contact)
}

const lockedContact = (sql: Sql, actor: Actor, id: string): Promise<ContactRow> =>
  readLocked(
    async () => found(await findContact(sql, actor.customer_id, id), 'contact'),
    ({ customer_id }) => lockContactForChange(sql, customer_id, id),
  )

/**
 * Replaces typed numbers by their stored form, before the audit log or a repeated request sees them. Numbers
 * that the contact already has are kept as they are, even if they look wrong.
 */
export async function readNumbers(
  sql: Sql,
  customerId: string,
  methods: ContactMethod[],
  before: readonly ContactMethod[],
): Promise<void> {
  const country = (await findCustomer(sql, customerId, customerId))?.country ?? null
  const faults: FieldFault[] = []
  for (const [index, method] of methods.entries()) {
    if (before.some(({ address }) => address === method.address)) continue
    try {
      method.address = readPhone(method.address, country)
    } catch (error) {
      faults.push({ field: `methods.${index}.address`, message: errorMessage(error) })
    }
  }
  if (faults.length > 0) throw new RequestFault(faults)
}

async function checkMethods(
  sql: Sql,
  customerId: string,
  methods: ContactMethod[],
  before: readonly ContactMethod[],
): Promise<void> {
  await readNumbers(sql, customerId, methods, before)
  const level = await levelOf(sql, customerId)
  for (const [index, { kind, address }] of methods.entries()) {
    if (!level.channels.includes(kind))
      throw fieldFault(
        `methods.${index}.kind`,
        `is not included in the service level ${level.name}`,
        'SERVICE_LEVEL_EXCEEDED',
      )
    if (methods.findIndex((other) => other.kind === kind && other.address === address) !== index)
      throw fieldFault(`methods.${index}.address`, 'is listed twice: every alert would be sent twice')
  }
}

/** Methods that the contact already had keep their ids. */
const withIds = ({ runtime }: Tx, methods: ContactMethod[], before: ContactRow['methods']) =>
  methods.map(({ kind, address }) => ({
    id: before.find((old) => old.kind === kind && old.address === address)?.id ?? uuidv7(runtime),
    kind,
    address,
  }))
