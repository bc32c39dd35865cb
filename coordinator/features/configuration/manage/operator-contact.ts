/**
 * Who gets alerts about Mailscout itself. By default that is the first contact created, but an export lists
 * contacts by name, so it has to say which one it was.
 */
import { isDeepStrictEqual } from 'node:util'
import { ownCustomerId } from '../../../core/operations/built-in.ts'
import { type Actor, audit, type Tx } from '../../../manage/actor.ts'
import { openMethods } from '../../../manage/alerting/contacts.ts'
import { copyToOperator } from '../../../manage/alerting/own-contact.ts'
import { fieldError, found } from '../../../manage/errors.ts'
import { readStored } from '../../../manage/settings/settings.ts'
import type { StoredSettings } from '../../../settings/stored.ts'
import { findContact } from '../../../store/alerting/contacts.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import { lockSettings } from '../../../store/settings/settings.ts'
import type { Applied } from '../contract/config.ts'
import { Directory } from '../core/directory.ts'
import type { Desired, List, OperatorContact } from '../core/entries.ts'
import { loadOwned, loadUnowned } from './stored.ts'

export function exportedOperatorContact(
  { operator_contact_id: id, operator_destinations }: StoredSettings,
  directory: Directory,
): Pick<Desired, 'operator_contact'> {
  if (id === null && operator_destinations.length === 0) return {}
  if (id === null || 'error' in directory.find('contacts', ownCustomerId, id))
    return { operator_contact: null }
  return {
    operator_contact: { customer: directory.referenceTo(ownCustomerId), contact: directory.referenceTo(id) },
  }
}

/** Runs `apply`, sets the contact that the file names, and reports any change of the destinations. */
export async function withOperatorContact(
  tx: Tx,
  actor: Actor,
  { operator_contact: named }: Desired,
  apply: (tx: Tx) => Promise<Applied>,
): Promise<Applied> {
  if (actor.customer_id !== null) return await apply(tx)
  const before = await readStored(tx)
  const applied = await apply(named === undefined ? tx : { ...tx, keepsOperatorContact: true })
  if (named) await setOperatorContact(tx, actor, named)
  const { changes, notes } = describeChange(before, await readStored(tx), named === null)
  return { ...applied, changes: [...applied.changes, ...changes], notes: [...notes, ...applied.notes] }
}

const destinationsOf = (methods: readonly { destination: unknown }[]) =>
  new Set(methods.map(({ destination }) => destination))

function describeChange(
  { operator_destinations: before }: StoredSettings,
  { operator_destinations: after }: StoredSettings,
  isSetByHand: boolean,
): Pick<Applied, 'changes' | 'notes'> {
  const name = 'Alerts about Mailscout'
  if (isDeepStrictEqual(destinationsOf(before), destinationsOf(after))) {
    const note = `${name} have no stored destination, and the file names none: set one under Settings.`
    return { changes: [], notes: isSetByHand && after.length === 0 ? [note] : [] }
  }
  const [from, to] = [before, after].map(
    (methods) =>
      methods.map(({ kind, address }) => `${kind} ${address}`).join(', ') || 'no stored destination',
  )
  const differences = [{ field: 'operator_destinations', from, to }]
  return {
    changes: [{ action: 'change', type: 'setting', name, customer: null, differences }],
    notes: [`${name} go to ${to} instead of ${from}. To choose, set operator_contact in the file.`],
  }
}

async function setOperatorContact(tx: Tx, actor: Actor, named: OperatorContact): Promise<void> {
  const contact = await findNamed(tx, named)
  await lockSettings(tx.sql)
  const before = await readStored(tx)
  if (before.operator_contact_id === contact.id) return
  const methods = (await openMethods(tx, contact)).map(({ id, kind, address, options, destination }) => {
    if (destination !== null) return { id, kind, address, options, destination }
    throw fieldError('operator_contact.contact', 'has a secret that cannot be decrypted: enter it again')
  })
  // Later changes are followed only for the operator's own customer.
  const isOwn = contact.customer_id === ownCustomerId
  if (!isOwn && isDeepStrictEqual(destinationsOf(methods), destinationsOf(before.operator_destinations)))
    return
  await copyToOperator(tx, before, isOwn ? contact.id : 'none', methods)
  await audit(tx, actor, 'settings.change', { id: 'installation' }, { changed: ['operator_destinations'] })
}

async function findNamed({ sql }: Tx, named: OperatorContact) {
  const idIn = (directory: Directory, list: List, owner: string | null, field: keyof OperatorContact) => {
    const one = directory.find(list, owner, named[field])
    if ('error' in one) throw fieldError(`operator_contact.${field}`, one.error)
    return one.id
  }
  const owner = idIn(new Directory(await loadUnowned(sql, null)), 'customers', null, 'customer')
  const owned = new Directory(await loadOwned(sql, [owner], await databaseNowMs(sql)))
  return found(await findContact(sql, owner, idIn(owned, 'contacts', owner, 'contact')), 'contact')
}
