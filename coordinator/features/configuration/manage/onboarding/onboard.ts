/** Creates or updates one customer with its contacts, policy and monitors, through the code of `apply`. */

import { teamId } from '../../../../core/access/team.ts'
import type { Coverage } from '../../../../core/monitors/time-to-alert/coverage.ts'
import { coverageNotes } from '../../../../core/monitors/time-to-alert/coverage-notes.ts'
import { changeCustomer } from '../../../../manage/access/customers.ts'
import { notesOnNewCustomers } from '../../../../manage/access/operator-access.ts'
import type { Actor, Tx } from '../../../../manage/actor.ts'
import { found } from '../../../../manage/errors.ts'
import { coverageOfSaved } from '../../../../manage/monitors/coverage.ts'
import { type CustomerRow, findCustomer } from '../../../../store/access/customers.ts'
import { findByExternalId } from '../../../../store/access/external-ids.ts'
import { findOnlyPolicyId } from '../../../../store/alerting/escalation-policies.ts'
import { databaseNowMs } from '../../../../store/db/clock.ts'
import type { Sql } from '../../../../store/db/connection.ts'
import type { Onboarding } from '../../contract/onboarding.ts'
import { type List, nameKey } from '../../core/entries.ts'
import { placeholderOf } from '../../core/match.ts'
import { referencesIn } from '../../core/references.ts'
import {
  lockExternalId,
  lockOnboarded,
  markOnboardedMethods,
  monitorsWithoutPolicy,
  type OnboardedRow,
  readOnboarded,
  readRecords,
  saveRecords,
} from '../../store/onboarding.ts'
import { applyConfig, type Snapshot } from '../apply.ts'
import type { Change } from '../plan.ts'
import { loadOwned, loadSecrets, loadUnowned } from '../stored.ts'
import { listsPolicy, policyExternalId, translate } from './desired.ts'
import { Records } from './records.ts'

export type OnboardingOutcome = {
  created: boolean
  customer: CustomerRow
  contacts: OnboardedRow[]
  escalation_policy_id: string | null
  monitors: (OnboardedRow & Coverage)[]
  changes: Change[]
  notes: string[]
}

export async function onboard(
  given: Tx,
  actor: Actor,
  { adjust_monitors = true, ...request }: Omit<Onboarding, 'responder_system'>,
): Promise<OnboardingOutcome> {
  const tx: Tx = { ...given, keepsOperatorContact: true }
  const { sql } = tx
  const knownId = await lockCustomerOf(sql, request.external_id)
  const moved = knownId ? await moveToLevel(tx, actor, knownId, request.service_level, adjust_monitors) : []

  const saved = await save(tx, actor, knownId, request)
  const { id, rowsOf } = saved
  const listed = rowsOf('monitors', request.monitors)
  const coverage = await coverageOfSaved(
    tx,
    listed.map((row) => row.id),
  )
  await saved.finish()
  return {
    created: knownId === undefined,
    customer: found(await findCustomer(sql, null, id), 'customer'),
    contacts: rowsOf('contacts', request.contacts),
    escalation_policy_id: rowsOf('escalation_policies', [{ external_id: policyExternalId }])[0]?.id ?? null,
    monitors: listed.map((row, index) => ({ ...row, ...found(coverage[index], 'monitor') })),
    changes: [...moved, ...saved.steps],
    notes: [
      ...(knownId === undefined ? await notesOnNewCustomers(sql, actor, 1) : []),
      ...saved.notes,
      ...coverageNotes(coverage, { namedMax: listed.length }),
    ],
  }
}

/** Applies the request, and records what it asked for. */
async function save(tx: Tx, actor: Actor, knownId: string | undefined, request: Onboarding) {
  const { sql } = tx
  const monitors = [...(request.monitors ?? []), ...(await awaitingPolicy(sql, knownId, request))]
  const monitorIds = monitors.map(({ external_id }) => external_id)
  const onlyPolicyId = knownId === undefined ? null : await findOnlyPolicyId(sql, knownId)
  const snapshot = await loadOneCustomer(sql, knownId, monitorIds, onlyPolicyId)
  const around = { context: tx, onlyPolicyId, openSecret: await loadSecrets(tx, snapshot.stored) }
  const records = new Records(knownId === undefined ? [] : await readRecords(sql, knownId, monitorIds))
  const { desired, errors, added } = translate({ ...request, monitors }, snapshot.stored, records, around)
  const { steps, finish } = await applyConfig(tx, actor, desired, snapshot, { errors })

  const id = found(
    knownId ?? (await findByExternalId(sql, 'customers', null, request.external_id)),
    'customer',
  )
  const rows = await readOnboarded(sql, id, monitorIds)
  const rowsOf = (wanted: List, items: readonly { external_id: string }[] = []) =>
    items.flatMap((item) => rows.filter((row) => row.list === wanted && row.external_id === item.external_id))
  await markOnboardedMethods(
    sql,
    id,
    rowsOf('contacts', added).map((contact) => contact.id),
    added.flatMap(({ method_ids }) => method_ids),
  )
  records.noteRestored(steps)
  const { stored } = steps.length === 0 ? snapshot : await loadOneCustomer(sql, id, monitorIds, null)
  const newIds = new Map(
    rowsOf('contacts', request.contacts).map((row, index) => [
      placeholderOf('contacts', `contacts.${index}`),
      row.id,
    ]),
  )
  const own = stored.filter((one) => one.id === id || one.owner === id)
  await saveRecords(
    sql,
    id,
    records.changed(own, (contactId) => newIds.get(contactId) ?? contactId),
  )
  return { id, steps, rowsOf, notes: records.notes, finish }
}

/** Returns the customer's id, if it exists. */
async function lockCustomerOf(sql: Sql, externalId: string): Promise<string | undefined> {
  const findId = () => findByExternalId(sql, 'customers', null, externalId)
  await lockExternalId(sql, externalId)
  const id = await findId()
  if (id === undefined) return undefined
  await lockOnboarded(sql, id)
  // It may have been deleted, or given another id, while this waited for the lock.
  return (await findId()) === id ? id : await lockCustomerOf(sql, externalId)
}

/** If the request creates the policy: the monitors of earlier requests, which must get it too. */
async function awaitingPolicy(sql: Sql, id: string | undefined, request: Onboarding) {
  if (id === undefined || !listsPolicy(request)) return []
  if (await findByExternalId(sql, 'escalation_policies', id, policyExternalId)) return []
  const listed = new Set(request.monitors?.map(({ external_id }) => external_id))
  return (await monitorsWithoutPolicy(sql, id))
    .filter((external_id) => !listed.has(external_id))
    .map((external_id) => ({ external_id }))
}

/** A change of plan must also reach the monitors that the request does not list. */
async function moveToLevel(
  tx: Tx,
  actor: Actor,
  id: string,
  level: string | undefined,
  adjust_monitors: boolean,
): Promise<Change[]> {
  const { name, service_level: from } = found(await findCustomer(tx.sql, null, id), 'customer')
  if (level === undefined || nameKey(level) === nameKey(from)) return []
  const moved = await changeCustomer(tx, actor, { id, service_level: level, adjust_monitors })
  const differences = [{ field: 'service_level', from, to: moved.service_level }]
  return [{ action: 'change', list: 'customers', name, customer: null, differences }]
}

/** Unlike `loadSnapshot`, it has only what onboarding created, and what that refers to. */
async function loadOneCustomer(
  sql: Sql,
  id: string | undefined,
  externalIds: string[],
  policyId: string | null,
): Promise<Snapshot> {
  // The team is no customer, so for a new one only the service levels are loaded.
  const unowned = await loadUnowned(sql, id ?? teamId)
  const nowMs = await databaseNowMs(sql)
  if (id === undefined) return { stored: unowned, nowMs }
  const load = async (ids: string[]) => (ids.length === 0 ? [] : loadOwned(sql, [id, teamId], nowMs, ids))
  const ownIds = (await readOnboarded(sql, id, externalIds)).map((row) => row.id)
  const own = await load(ownIds)
  const referenced = new Set([
    ...own.flatMap(({ fields }) => referencesIn(fields)),
    ...(policyId ? [policyId] : []),
  ]).difference(new Set(ownIds))
  return { stored: [...unowned, ...own, ...(await load([...referenced]))], nowMs }
}
