import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { channels } from '../../channels/kinds.ts'
import { hasSecrets } from '../../channels/stored-destination.ts'
import type { ContactChange, NewContact } from '../../contract/alerting/contacts.ts'
import { teamId } from '../../core/access/team.ts'
import { isPaid } from '../../core/notifications/channels.ts'
import { findCustomer } from '../../store/access/customers.ts'
import {
  type ContactMethod,
  type ContactRow,
  deleteContact,
  findContact,
  insertContact,
  lockContactForChange,
  readMethodSecrets,
  replaceContact,
} from '../../store/alerting/contacts.ts'
import { policiesWithContact } from '../../store/alerting/escalation-policies.ts'
import { reviewAfterEdit } from '../../store/alerting/reviews.ts'
import { schedulesWithContact } from '../../store/alerting/schedules.ts'
import type { Sql } from '../../store/db/connection.ts'
import { deleteSecrets, insertSecret } from '../../store/monitors/secrets.ts'
import { takeExternalId } from '../access/identifiers.ts'
import { levelOf } from '../access/known-customer.ts'
import { withinLimits } from '../access/limits.ts'
import { requireOwner } from '../access/team.ts'
import { type Actor, audit, type ById, customerOf, readLocked, type Tx } from '../actor.ts'
import { fieldError, found } from '../errors.ts'
import {
  enableChanged,
  type KnownDestination,
  type ReadDestination,
  readDestinations,
  type TypedDestination,
} from '../notifications/destinations.ts'
import { followOwnContact } from './own-contact.ts'

/** Includes newly generated signing secrets. */
export type SavedContact = Omit<ContactRow, 'methods'> & {
  methods: (ContactMethod & { new_secret?: string })[]
}

export async function createContact(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewContact>,
): Promise<SavedContact> {
  const { name } = input
  const customer_id = customerOf(actor, input.customer_id)
  const methods = await readMethods(tx, customer_id, input.methods, [])
  const external_id = await takeExternalId(tx.sql, actor, 'contacts', { customer_id }, input.external_id)
  const contact = { id: uuidv7(tx.runtime), customer_id, name, external_id, methods }
  await requireOwner(tx.sql, customer_id)
  await withinLimits(tx, contact, ['contacts'], () => insertContact(tx.sql, contact))
  await saveSecrets(tx, customer_id, methods)
  await enableChanged(tx.sql, customer_id, methods, [])
  await followOwnContact(tx, actor, contact, methods)
  await audit(tx, actor, 'contact.create', contact, { name, methods: methods.map(logged) })
  return await saved(tx, contact, methods)
}

export async function changeContact(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof ContactChange>,
): Promise<SavedContact> {
  const { sql } = tx
  const before = await lockedContact(sql, actor, id)
  const { customer_id } = before
  const known = change.methods === undefined ? [] : await openMethods(tx, before)
  const methods = change.methods && (await readMethods(tx, customer_id, change.methods, known))
  if (methods !== undefined) await reviewAfterEdit(sql, customer_id)
  const external_id = await takeExternalId(sql, actor, 'contacts', before, change.external_id)
  const contact = { ...before, ...change, external_id, methods: methods ?? before.methods }
  await dropUnreadable(tx, before, known)
  await replaceContact(sql, contact)
  await saveSecrets(tx, customer_id, methods ?? [])
  await enableChanged(sql, customer_id, methods ?? [], known)
  if (methods !== undefined) await followOwnContact(tx, actor, contact, methods)
  await audit(tx, actor, 'contact.change', contact, {
    ...change,
    ...(methods && { methods: methods.map(logged) }),
  })
  return await saved(tx, contact, methods ?? [])
}

export async function removeContact(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const contact = await lockedContact(tx.sql, actor, id)
  const users = [
    ...(await policiesWithContact(tx.sql, contact.customer_id, id)),
    ...(await schedulesWithContact(tx.sql, contact.customer_id, id)),
  ]
  if (users.length > 0)
    throw new MailscoutError('CONFLICT', `The contact is used by ${users.join(', ')}: remove it there first`)
  await dropUnreadable(tx, contact, await openMethods(tx, contact))
  await deleteContact(tx.sql, contact.customer_id, id)
  await followOwnContact(tx, actor, contact, [])
  const { name, external_id } = contact
  await audit(tx, actor, 'contact.delete', contact, { name, ...(external_id && { external_id }) })
}

/** Such a secret can send no end. If it were kept for one, its key would go on being reported as missing. */
const dropUnreadable = ({ sql }: Tx, { customer_id }: ContactRow, methods: readonly KnownDestination[]) =>
  deleteSecrets(
    sql,
    customer_id,
    methods.flatMap(({ id, destination }) => (destination === null ? id : [])),
  )

const lockedContact = (sql: Sql, actor: Actor, id: string): Promise<ContactRow> =>
  readLocked(
    async () => found(await findContact(sql, actor.customer_id, id), 'contact'),
    ({ customer_id }) => lockContactForChange(sql, customer_id, id),
  )

/** Replaces typed phone numbers by their stored form, so that a repeated request is recognized. */
export async function readNumbers(sql: Sql, customerId: string, methods: TypedDestination[]): Promise<void> {
  const country = await countryOf(sql, customerId)
  for (const method of methods.filter(({ kind }) => kind === 'sms'))
    try {
      method.address = channels.sms.fields.address.read(method.address, country)
    } catch {
      // Creating the contact reports this error together with the others.
    }
}

const countryOf = async (sql: Sql, customerId: string) =>
  (await findCustomer(sql, customerId, customerId))?.country ?? null

async function readMethods(
  tx: Tx,
  customerId: string,
  typed: readonly TypedDestination[],
  before: readonly KnownDestination[],
): Promise<ReadDestination[]> {
  const country = await countryOf(tx.sql, customerId)
  const methods = readDestinations(tx, typed, {
    list: 'methods',
    before,
    country,
    isCustomers: customerId !== teamId,
  })
  if (customerId === teamId) return methods
  const level = await levelOf(tx.sql, customerId)
  const beyond = methods.findIndex(({ kind }) => isPaid(kind) && !(level.channels as string[]).includes(kind))
  if (beyond >= 0)
    throw fieldError(
      `methods.${beyond}.kind`,
      `is not included in the service level ${level.name}`,
      'SERVICE_LEVEL_EXCEEDED',
    )
  return methods
}

export async function openMethods(tx: Tx, contact: ContactRow): Promise<KnownDestination[]> {
  const secrets = await readMethodSecrets(tx.sql, contact)
  return contact.methods.map((method) => {
    const secret = secrets.find(({ id }) => id === method.id)
    if (secret === undefined)
      return { ...method, destination: { kind: method.kind, address: method.address } }
    const keys = tx.secretKeys()
    return {
      ...method,
      destination: keys.ids.includes(secret.key_id) ? JSON.parse(keys.decrypt(secret)) : null,
    }
  })
}

async function saveSecrets(tx: Tx, customer_id: string, methods: readonly ReadDestination[]): Promise<void> {
  for (const { id, destination } of methods.filter((method) => hasSecrets(method.destination))) {
    await deleteSecrets(tx.sql, customer_id, [id])
    await insertSecret(tx.sql, tx.secretKeys().encrypt({ customer_id, id }, JSON.stringify(destination)))
  }
}

const logged = ({ kind, address }: ReadDestination) => ({ kind, address })

/** Read again, because a destination may be disabled already. The methods keep the order of the request. */
async function saved(tx: Tx, contact: ContactRow, read: readonly ReadDestination[]): Promise<SavedContact> {
  const stored = (await findContact(tx.sql, contact.customer_id, contact.id))?.methods ?? []
  const methods = contact.methods.flatMap(({ id }) => {
    const new_secret = read.find((method) => method.id === id)?.new_secret
    return stored
      .filter((method) => method.id === id)
      .map((method) => ({ ...method, ...(new_secret && { new_secret }) }))
  })
  return { ...contact, methods }
}
