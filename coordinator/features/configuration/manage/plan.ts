/** Computes the steps that turn the stored configuration into the desired one. No I/O. */

import { isDeepStrictEqual } from 'node:util'
import { type Editor, noIdentifiers } from '../../../core/access/identifiers.ts'
import type { Labels } from '../../../core/access/labels.ts'
import { teamId } from '../../../core/access/team.ts'
import type { Country } from '../../../core/notifications/sms/phone-numbers.ts'
import type { Difference } from '../../../core/text/differences.ts'
import type { FieldError } from '../../../core/text/field-errors.ts'
import { changedIdentifiers, setByOperator } from '../../../manage/access/identifiers.ts'
import type { Actor } from '../../../manage/actor.ts'
import { fieldError, RequestError } from '../../../manage/errors.ts'
import type { ServiceLevel } from '../../../store/access/service-levels.ts'
import { Directory } from '../core/directory.ts'
import { type Fields, type List, nameKey, type Stored } from '../core/entries.ts'
import { configErrorsMax } from '../core/limits.ts'
import type { Match, Matching } from '../core/match.ts'
import { currentOverrides } from '../core/overrides.ts'
import { mapReferences, withWrittenNames, writtenPath } from '../core/references.ts'
import { type CompareContext, compare } from './compare.ts'

export type PlanStep = {
  action: 'create' | 'change' | 'delete'
  list: List
  /** For new objects, ids here and in `fields` are placeholders. */
  id: string
  owner: string | null
  name: string
  /** The customer's name. Null for the team's objects, service levels and customers. */
  customer: string | null
  /** The entry's path in the file. Empty for a deletion. */
  path: string
  fields: Fields
  before?: Fields
  differences: Difference[]
}

/** What a response shows of a step. */
export type Change = Pick<PlanStep, 'action' | 'list' | 'name' | 'customer' | 'differences'>

export type Pruning = { prune?: boolean; delete_customers?: boolean }
/** `kept`: objects that are not in the file and are not deleted. */
export type Plan = { steps: PlanStep[]; errors: FieldError[]; unchanged: number; kept: Stored[] }

export type Planning = Omit<CompareContext, 'customer'> & Pruning & { actor: Actor; nowMs: number }

export function planSteps(matching: Matching, stored: readonly Stored[], planning: Planning): Plan {
  // A file about one customer must not delete all others.
  const isPruned = ({ list }: Stored) => planning.prune && (list !== 'customers' || planning.delete_customers)
  const deleted = new Set(matching.unlisted.filter(isPruned))
  const named = matching.matches.map((match) => ({ ...match, name: match.entry.name }))
  const remaining = stored.filter((one) => !deleted.has(one))
  const future = new Directory([...remaining, ...named])
  const all = new Directory([...stored, ...named])
  const customerOf = (owner: string | null) => (owner === null || owner === teamId ? null : all.nameOf(owner))
  const levels: Levels = new Map(
    remaining.filter(({ list }) => list === 'service_levels').map(({ name, fields }) => [name, fields]),
  )
  const customers = new Map<string, CompareContext['customer']>()
  const editor = editorOf(planning.actor, stored)
  const kept = matching.unlisted.filter((one) => !deleted.has(one))
  const plan: Plan = { steps: [], errors: [...matching.errors], unchanged: 0, kept }

  // Service levels come before their customers, and customers before what they own.
  for (const match of matching.matches) {
    const { list, id, owner, entry } = match
    const before = match.before?.fields
    if (list === 'service_levels' && !levels.has(entry.name)) levels.set(entry.name, null)
    if (entry.fields === null || isOverAlready(match, planning.nowMs)) continue
    try {
      const customer = customers.get(owner ?? '') ?? null
      // The error in its customer or service level has already been reported.
      if (customer === null && owner !== null && owner !== teamId) continue
      if (planning.actor.customer_id !== null && 'team_policy_id' in entry.fields)
        throw fieldError('team_policy_id', 'can only be set by the operator')
      const { overrides, kept_turns } = entry.fields
      const current = overrides !== undefined && { overrides: currentOverrides(overrides, planning.nowMs) }
      const kept = kept_turns !== undefined && {
        kept_turns: currentOverrides(before === undefined ? kept_turns : [], planning.nowMs),
      }
      let given = withIds({ ...entry.fields, ...current, ...kept }, owner, future)
      if (list === 'customers') given = completeCustomer(given, before, levels)
      if (planning.actor.customer_id !== null) given = withinRights(list, given, before)
      given = withIdentifiers(list, given, before, editor)
      const { fields, differences } = compare(list, given, before, { ...planning, customer })
      if (list === 'service_levels') levels.set(entry.name, fields)
      const level = list === 'customers' && (levels.get(String(fields.service_level)) as ServiceLevel | null)
      if (level) customers.set(id, { level, country: fields.country as Country | null })
      if (before !== undefined && differences.length === 0) plan.unchanged += 1
      else
        plan.steps.push({
          list,
          id,
          owner,
          name: entry.name,
          customer: customerOf(owner),
          path: entry.path,
          fields,
          ...(before === undefined ? { action: 'create' } : { action: 'change', before }),
          differences: differences.map((difference) => asWritten(difference, all)),
        })
    } catch (error) {
      if (!(error instanceof RequestError)) throw error
      plan.errors.push(...errorsAt(entry.path, error.errors))
      if (plan.errors.length > configErrorsMax) break
    }
  }
  for (const one of deleted)
    plan.steps.push({ ...one, action: 'delete', customer: customerOf(one.owner), path: '', differences: [] })
  return plan
}

/** The link of a page without a slug is a secret, so it does not move to another installation. */
export const newLinkNotes = (steps: readonly PlanStep[]): string[] =>
  steps
    .filter(({ action, list, fields }) => action === 'create' && list === 'status_pages' && !fields.slug)
    .map(({ name, customer }) => `The status page "${name}" of ${customer} gets a new link.`)

export const errorsAt = (path: string, errors: readonly FieldError[]): FieldError[] =>
  errors.map((error) => ({ ...error, field: `${path}${path && '.'}${writtenPath(error.field)}` }))

/** Keyed by name. Null if the level's entry is invalid. */
type Levels = Map<string, Fields | null>

/** A file stays valid when a maintenance window in it has passed. */
const isOverAlready = ({ list, entry, before }: Match, nowMs: number): boolean =>
  list === 'maintenance_windows' && before === undefined && Date.parse(`${entry.fields?.ends_at}`) <= nowMs

function withIds(fields: Fields, owner: string | null, directory: Directory): Fields {
  const errors: FieldError[] = []
  const resolved = mapReferences(fields, (text, reference, field) => {
    const found = directory.find(reference.list, reference.owner ?? owner, text)
    if ('id' in found) return found.id
    errors.push({ field, message: found.error })
    return text
  })
  if (errors.length > 0) throw new RequestError(errors)
  return resolved
}

/** A file may include a customer only to list its monitors, so omitted fields keep their stored values. */
function completeCustomer(given: Fields, before: Fields | undefined, levels: Levels): Fields {
  const fields: Fields = { country: null, time_zone: 'UTC', report_recipients: [], ...before, ...given }
  const asked = fields.service_level
  if (typeof asked !== 'string') throw fieldError('service_level', 'is missing: a new customer needs one')
  const names = [...levels.keys()]
  const service_level = levels.has(asked) ? asked : names.find((name) => nameKey(name) === nameKey(asked))
  if (service_level === undefined) throw fieldError('service_level', `"${asked}" is unknown or being deleted`)
  return { ...fields, service_level }
}

/** A customer's key manages its own objects, but not its settings, service level or team policy. */
function withinRights(list: List, given: Fields, before: Fields | undefined): Fields {
  if (list === 'monitors') return { ...given, team_policy_id: before?.team_policy_id ?? null }
  if (list !== 'customers') return given
  if (before === undefined) throw fieldError('name', 'is not the customer that this key belongs to')
  const changed = Object.keys(before).find(
    (name) => name !== 'name' && !isDeepStrictEqual(given[name], before[name]),
  )
  if (changed !== undefined) throw setByOperator(changed)
  return before
}

function editorOf({ customer_id }: Actor, stored: readonly Stored[]): Editor {
  if (customer_id === null) return { is: 'operator' }
  const own = stored.find(({ id }) => id === customer_id)
  return { is: 'customer', inherited: (own?.fields.labels ?? {}) as Labels }
}

/** Another system sets ids and labels, so a file that omits them keeps the stored ones. */
function withIdentifiers(list: List, given: Fields, before: Fields | undefined, editor: Editor): Fields {
  if (list === 'monitors')
    return { ...given, ...changedIdentifiers({ ...noIdentifiers, ...before }, given, editor) }
  return before !== undefined && 'external_id' in before
    ? { external_id: before.external_id, ...given }
    : given
}

function asWritten({ field, from, to }: Difference, directory: Directory): Difference {
  if (field.startsWith('labels.')) return { field, from, to }
  const member = field.split('.').at(-1) ?? ''
  const written = (value: unknown) =>
    withWrittenNames(mapReferences({ [member]: value }, (id) => directory.nameOf(id))[member])
  return { field: writtenPath(field), from: written(from), to: written(to) }
}
