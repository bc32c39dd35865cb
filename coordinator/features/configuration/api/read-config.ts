/** Parses a request into the desired configuration. Entries are validated separately, to find all errors. */

import { MailscoutError } from '../../../../common/errors.ts'
import { partChecker } from '../../../api/file-route.ts'
import { NewCustomer } from '../../../contract/access/customers.ts'
import { unknownName } from '../../../contract/expectation.ts'
import type { FieldError } from '../../../core/text/field-errors.ts'
import { fieldError } from '../../../manage/errors.ts'
import { entrySchemas, NamedContact } from '../contract/config.ts'
import {
  type Desired,
  type Entry,
  type Fields,
  type List,
  type Lists,
  nameField,
  type OperatorContact,
  type OwnedList,
  ownedLists,
  teamLists,
} from '../core/entries.ts'
import { configEntriesMax } from '../core/limits.ts'
import { withApiNames } from '../core/references.ts'
import { refuseIfMany } from '../manage/many-errors.ts'

const checkers = Object.fromEntries(
  Object.entries(entrySchemas).map(([list, schema]) => [list, partChecker<Fields>(schema)]),
) as Record<List, ReturnType<typeof partChecker<Fields>>>

const checkContact = partChecker<OperatorContact>(NamedContact)

const sections = ['service_levels', 'team', 'customers', 'operator_contact']
const customerFields = ['id', ...Object.keys(NewCustomer.properties)]
/** Limits the errors reported for an object with thousands of unknown fields. */
const unknownMax = 20

const isMap = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

export function readConfig(body: unknown, isOperator: boolean): { desired: Desired; errors: FieldError[] } {
  if (!isMap(body) || !sections.some((name) => name in body))
    throw fieldError('config', `must have at least one of ${sections.join(', ')}`)
  if (countEntries(body) > configEntriesMax)
    throw new MailscoutError(
      'BODY_TOO_LARGE',
      `A configuration must have at most ${configEntriesMax} entries: split it by customer`,
    )
  const errors: FieldError[] = []
  refuseUnknown(body, '', sections, errors)
  const desired: Desired = {}
  for (const field of ['service_levels', 'team', 'operator_contact'].filter(
    (name) => !isOperator && name in body,
  ))
    errors.push({ field, message: "can only be applied with an operator's key" })
  if (isOperator && 'service_levels' in body)
    desired.service_levels = readList('service_levels', body.service_levels, 'service_levels', errors)
  if (isOperator && isMap(body.team)) {
    refuseUnknown(body.team, 'team.', teamLists, errors)
    desired.team = readLists(body.team, 'team', teamLists, errors)
  } else if (isOperator && 'team' in body)
    errors.push({ field: 'team', message: `must have at least one of ${teamLists.join(', ')}` })
  if (isOperator && 'operator_contact' in body)
    desired.operator_contact = readOperatorContact(body.operator_contact, errors)
  if ('customers' in body)
    desired.customers = itemsOf(body.customers, 'customers', errors).flatMap(([item, path]) => {
      refuseUnknown(item, `${path}.`, [...customerFields, ...ownedLists], errors)
      const own = Object.fromEntries(Object.entries(item).filter(([name]) => customerFields.includes(name)))
      const entries = readEntry('customers', own, path, errors)
      const lists = readLists(item, path, ownedLists, errors)
      return entries.map((entry) => ({ ...entry, lists }))
    })
  return { desired, errors }
}

function readOperatorContact(value: unknown, errors: FieldError[]): OperatorContact | null {
  const contact = value === null ? null : checkContact(value).value
  if (contact === undefined)
    errors.push({
      field: 'operator_contact',
      message: 'must be null, or like { customer: Acme, contact: Ann }',
    })
  return contact ?? null
}

function countEntries(body: Fields): number {
  const lengthOf = (value: unknown) => (Array.isArray(value) ? value.length : 0)
  const owners = [body.team, ...(Array.isArray(body.customers) ? body.customers : [])].filter(isMap)
  return owners.reduce<number>(
    (count, owner) => ownedLists.reduce((sum, list) => sum + lengthOf(owner[list]), count),
    lengthOf(body.service_levels) + lengthOf(body.customers),
  )
}

function refuseUnknown(map: Fields, prefix: string, known: readonly string[], errors: FieldError[]): void {
  const unknown = Object.keys(map).filter((name) => !known.includes(name))
  for (const name of unknown.slice(0, unknownMax).map((whole) => whole.slice(0, 100)))
    errors.push({ field: prefix + name, message: unknownName(name, known) })
}

const readLists = (owner: Fields, path: string, lists: readonly OwnedList[], errors: FieldError[]): Lists =>
  Object.fromEntries(
    lists
      .filter((list) => list in owner)
      .map((list) => [list, readList(list, owner[list], `${path}.${list}`, errors)]),
  )

const readList = (list: List, value: unknown, path: string, errors: FieldError[]): Entry[] =>
  itemsOf(value, path, errors).flatMap(([item, itemPath]) => readEntry(list, item, itemPath, errors))

/** A key without a value is not an empty list: in a truncated file, pruning would delete everything. */
function itemsOf(value: unknown, path: string, errors: FieldError[]): [Fields, string][] {
  if (!Array.isArray(value)) {
    errors.push({ field: path, message: 'must be a list whose entries begin with "- ", or [] for none' })
    return []
  }
  return value.flatMap((item, index): [Fields, string][] => {
    refuseIfMany(errors)
    if (isMap(item)) return [[item, `${path}.${index}`]]
    errors.push({ field: `${path}.${index}`, message: 'must be an entry with fields, like "name: Acme"' })
    return []
  })
}

/** Returns no entry if the item is invalid and has no name. */
function readEntry(list: List, item: Fields, path: string, errors: FieldError[]): Entry[] {
  refuseIfMany(errors)
  const checked = checkers[list](item)
  if (checked.errors === undefined) {
    const { id, ...fields } = withApiNames(list, checked.value)
    return [{ path, name: String(fields[nameField(list)]), fields, ...(typeof id === 'string' && { id }) }]
  }
  for (const { field, message } of checked.errors)
    errors.push({ field: field === 'body' ? path : `${path}.${field}`, message })
  const { [nameField(list)]: name, id } = item
  return typeof name === 'string' ? [{ path, name, fields: null, ...(typeof id === 'string' && { id }) }] : []
}
