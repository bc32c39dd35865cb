/**
 * A user who monitors only their own mail is also the operator. Until they choose other destinations, alerts
 * about Mailscout itself go to their first contact. Its methods are copied into the settings, which are
 * available while the database is down.
 */
import { ownCustomerId } from '../../core/operations/built-in.ts'
import { type StoredSettings, sealSetting } from '../../settings/stored.ts'
import { announce } from '../../store/db/announce.ts'
import { lockSettings, saveSetting } from '../../store/settings/settings.ts'
import type { Actor, Tx } from '../actor.ts'
import { enableChanged, type ReadDestination, retireRemoved } from '../notifications/destinations.ts'
import { readStored } from '../settings/settings.ts'

/** Call this when a contact's methods are saved, and with no methods when it is deleted. */
export async function followOwnContact(
  tx: Tx,
  actor: Actor,
  contact: { id: string; customer_id: string },
  methods: readonly ReadDestination[],
): Promise<void> {
  // The operator's destinations may point to any address, so a customer's key must not set them.
  if (contact.customer_id !== ownCustomerId || actor.scope !== 'operator') return
  await lockSettings(tx.sql)
  const before = await readStored(tx)
  const isFirst = before.operator_destinations.length === 0 && before.operator_contact_id !== 'none'
  if (before.operator_contact_id !== contact.id && (!isFirst || tx.keepsOperatorContact)) return
  await copyToOperator(tx, before, methods.length === 0 ? null : contact.id, methods)
}

/** The caller holds `lockSettings`. */
export async function copyToOperator(
  tx: Tx,
  before: StoredSettings,
  operator_contact_id: StoredSettings['operator_contact_id'],
  methods: readonly ReadDestination[],
): Promise<void> {
  const changed: Partial<StoredSettings> = {
    // The contact gets the monthly test, so the copy needs none.
    operator_destinations: methods.map(
      ({ new_secret: _, options: { monthly_test: __, ...options }, ...method }) => ({ ...method, options }),
    ),
    operator_contact_id,
  }
  for (const [name, value] of Object.entries(changed))
    await saveSetting(tx.sql, sealSetting(tx.secretKeys(), name, value))
  await enableChanged(tx.sql, null, methods, before.operator_destinations)
  await retireRemoved(tx, methods, before.operator_destinations)
  await announce(tx.sql, 'settings')
}
