/** Removes a person in one transaction: access, contact, places in alerting, and secrets that they knew. */
import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import type { Removal, RemovalPreview } from '../../contract/access/people.ts'
import { type Departure, scheduleAfter, stepsAfter } from '../../core/access/removal.ts'
import { deleteAccounts } from '../../store/access/accounts.ts'
import { revokeApiKey } from '../../store/access/api-keys.ts'
import { findPerson, type PersonRow } from '../../store/access/people.ts'
import {
  feedsKnownTo,
  isContactShared,
  keysKnownTo,
  lockPoliciesWith,
  lockSchedulesWith,
} from '../../store/access/removal.ts'
import { deleteSessionsOfKey, listSessions } from '../../store/access/sessions.ts'
import { type ContactRow, findContact, lockContactForChange } from '../../store/alerting/contacts.ts'
import { readSchedules } from '../../store/alerting/schedules.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { openMethods, removeContact } from '../alerting/contacts.ts'
import { changePolicy } from '../alerting/escalation-policies.ts'
import { followOwnContact } from '../alerting/own-contact.ts'
import { changeSchedule, renewFeed } from '../alerting/schedules.ts'
import { fieldError, found } from '../errors.ts'
import { readStored } from '../settings/settings.ts'
import { createApiKey, removeApiKey } from './api-keys.ts'
import { lockedPerson } from './people.ts'

type Choices = Static<typeof Removal>
type Place = Static<typeof RemovalPreview>['places'][number]

export async function previewRemoval(tx: Tx, actor: Actor, { id }: ById) {
  const person = found(await findPerson(tx.sql, actor.customer_id, id), 'person')
  const contact = await ownContact(tx, person)
  return {
    sessions: await listSessions(tx.sql, id),
    contact,
    places: contact === null ? [] : (await plan(tx, actor, contact, { contactId: contact.id })).places,
    api_keys: await keysKnownTo(tx.sql, actor.customer_id, id),
    feeds: await feedsKnownTo(tx.sql, actor.customer_id, person),
  }
}

export async function removePerson(tx: Tx, actor: Actor, { id, ...choices }: ById & Choices) {
  const person = await lockedPerson(tx, actor, id)
  if (id === actor.key_id)
    throw new MailscoutError('CONFLICT', 'You cannot remove yourself: ask another administrator')
  const replaced = await replaceSecrets(tx, actor, person, choices)
  const contact = await ownContact(tx, person)
  if (contact !== null) await handOver(tx, actor, contact, choices)
  await deleteAccounts(tx.sql, 'id', id)
  await revokeApiKey(tx.sql, actor.customer_id, id)
  await deleteSessionsOfKey(tx.sql, id)
  await audit(tx, actor, 'person.remove', person, { name: person.name, ...choices })
  return replaced
}

/** A contact that somebody else is linked to, such as a shared on-call phone, is left alone. */
async function ownContact({ sql }: Tx, { customer_id, contact_id }: PersonRow): Promise<ContactRow | null> {
  if (contact_id === null || (await isContactShared(sql, contact_id))) return null
  return (await findContact(sql, customer_id, contact_id)) ?? null
}

async function plan(tx: Tx, actor: Actor, contact: ContactRow, departure: Departure) {
  const { sql } = tx
  const nowMs = await databaseNowMs(sql)
  const stored = await readSchedules(sql, contact.customer_id, await lockSchedulesWith(sql, contact))
  const schedules = stored.map((one) => ({ ...one, after: scheduleAfter(one, departure, nowMs) }))
  const policies = (await lockPoliciesWith(sql, contact)).map((one) => ({
    ...one,
    after: stepsAfter(one.steps, departure),
  }))
  const getsSystemAlerts =
    actor.customer_id === null && (await readStored(tx)).operator_contact_id === contact.id
  const system = { id: contact.id, name: 'Alerts about Mailscout itself', after: departure.replacementId }
  const placesOf = (kind: Place['kind'], all: { id: string; name: string; after: unknown }[]): Place[] =>
    all.map(({ id, name, after }) => ({ kind, id, name, needs_replacement: !after }))
  const places = [
    ...placesOf('schedule', schedules),
    ...placesOf('escalation_policy', policies),
    ...placesOf('system_alerts', getsSystemAlerts ? [system] : []),
  ]
  return { schedules, policies, getsSystemAlerts, places }
}

/** These are the ordinary edits, so whoever takes over during an open incident is alerted at once. */
async function handOver(tx: Tx, actor: Actor, contact: ContactRow, choices: Choices): Promise<void> {
  const { replacement_contact_id: replacementId, replace_everywhere: everywhere = false } = choices
  await lockContactForChange(tx.sql, contact.customer_id, contact.id)
  const replacement =
    replacementId === undefined ? null : await findContact(tx.sql, contact.customer_id, replacementId)
  if (replacement === undefined || replacement?.id === contact.id)
    throw fieldError('replacement_contact_id', 'must be another contact from the same list')
  const planned = await plan(tx, actor, contact, { contactId: contact.id, replacementId, everywhere })
  const empty = planned.places.filter((place) => place.needs_replacement).map(({ name }) => name)
  if (empty.length > 0)
    throw fieldError('replacement_contact_id', `is needed for ${empty.slice(0, 20).join(', ')}`, 'CONFLICT')
  for (const { id, after } of planned.schedules) await changeSchedule(tx, actor, { id, ...after })
  for (const { id, after } of planned.policies) if (after) await changePolicy(tx, actor, { id, steps: after })
  await removeContact(tx, actor, contact)
  if (!planned.getsSystemAlerts || replacement === null) return
  const methods = (await openMethods(tx, replacement)).flatMap(
    ({ id, kind, address, options, destination }) =>
      destination === null ? [] : { id, kind, address, options, destination },
  )
  await followOwnContact(tx, actor, replacement, methods)
}

async function replaceSecrets(tx: Tx, actor: Actor, person: PersonRow, choices: Choices) {
  const chosen = <T extends ById>(field: 'replace_api_keys' | 'replace_feeds', known: readonly T[]): T[] =>
    (choices[field] ?? []).map((id, index) => {
      const one = known.find((candidate) => candidate.id === id)
      if (one === undefined) throw fieldError(`${field}.${index}`, 'is not in the preview: load that again')
      return one
    })
  const api_keys: { id: string; name: string; secret: string }[] = []
  for (const old of chosen('replace_api_keys', await keysKnownTo(tx.sql, actor.customer_id, person.id))) {
    await removeApiKey(tx, actor, old)
    // One key replaces another, so the count stays the same.
    const { row, key } = await createApiKey({ ...tx, countsAtEnd: true }, actor, old)
    api_keys.push({ id: row.id, name: old.name, secret: key })
  }
  const feeds: { id: string; name: string; token: string }[] = []
  for (const schedule of chosen('replace_feeds', await feedsKnownTo(tx.sql, actor.customer_id, person)))
    feeds.push({ ...schedule, token: await renewFeed(tx, actor, schedule) })
  return { api_keys, feeds }
}
