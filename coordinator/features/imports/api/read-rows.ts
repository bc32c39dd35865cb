/** Converts the cells of each table row into a request, validated with the API's schemas. */

import { Type } from 'typebox'
import { serviceKinds, serviceOnPort } from '../../../../common/monitor-types/kinds.ts'
import { type Checked, partChecker } from '../../../api/file-route.ts'
import { NewCustomer } from '../../../contract/access/customers.ts'
import { NewContact } from '../../../contract/alerting/contacts.ts'
import { NewDiscovery } from '../../../contract/monitors/discoveries.ts'
import { NewMonitor } from '../../../contract/monitors/monitors.ts'
import { Target } from '../../../contract/monitors/target.ts'
import { query } from '../../../contract/schemas.ts'
import { countries } from '../../../core/notifications/sms/phone-numbers.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { nameKey } from '../../configuration/core/entries.ts'
import type { Cells, Column } from '../core/columns.ts'
import { markDuplicates } from '../core/duplicates.ts'
import { namedAfter, type ServerCheck, shortened } from '../core/monitor-names.ts'
import { deliveryMonitor, recordsMonitor } from '../core/row-monitors.ts'
import {
  customerSettings,
  type DeliveryChoice,
  noOutcome,
  type RowMonitor,
  type RowRequest,
} from '../core/rows.ts'
import type { Table } from '../core/table.ts'
import type { ImportRow } from '../store/imports.ts'

class RowError extends Error {}

const { service_level, ...ofCustomer } = NewCustomer.properties
const checkCustomer = partChecker<RowRequest['customer']>(
  query({ ...ofCustomer, service_level: Type.Optional(service_level) }),
)
const checkSubject = partChecker<{ subject: string }>(NewDiscovery)
const checkServer = partChecker<{ host: string; port?: number }>(Target)
const checkMonitor = partChecker<RowMonitor>(NewMonitor)
const checkContact = partChecker<NonNullable<RowRequest['contact']>>(NewContact)

/** `columns` maps a field to its column name, where the two differ. */
function valid<T>({ value, errors }: Checked<T>, columns: Record<string, string> = {}): T {
  if (errors === undefined) return value
  const sentences = errors.map(({ field, message }) => {
    const name = field.split('.').at(-1) ?? ''
    return `The ${columns[name] ?? name.replace('_', ' ')} ${message}.`
  })
  throw new RowError(sentences.join(' '))
}

export function readRows({ rows, optional }: Table, delivery_test: DeliveryChoice = 'none'): ImportRow[] {
  const customers = new Map<string, RowRequest['customer']>()
  const read = rows.map(({ number, cells, error, isHidden }): ImportRow => {
    const shown = (text = '') => text.slice(0, 200).toWellFormed()
    const row = {
      number,
      customer: shown(cells.customer),
      subject: shown(cells.domain ?? cells.address ?? cells.host),
    }
    try {
      if (error !== null) throw new RowError(error)
      const request: RowRequest = {
        ...readMonitors(cells),
        ...readOptionalContact(cells, optional),
        customer: readCustomer(cells, customers),
      }
      if (delivery_test !== 'none' && request.domain !== undefined) request.delivery_test = delivery_test
      if (isHidden) request.warnings = [...(request.warnings ?? []), 'The row is hidden in the workbook.']
      return { ...row, state: request.discover ? 'queued' : 'checking', request, outcome: noOutcome }
    } catch (error) {
      if (!(error instanceof RowError)) throw error
      return { ...row, state: 'failed', request: null, outcome: { ...noOutcome, error: error.message } }
    }
  })
  return markDuplicates(read)
}

/** The languages in which the heading Country is guessed. English is last, and so wins. */
const countryNames = ['de', 'fr', 'es', 'it', 'nl', 'pt', 'en'].map(
  (language) => new Intl.DisplayNames(language, { type: 'region' }),
)
const countryCodes = new Map<string, string>([
  ...countryNames.flatMap((names) =>
    countries.map((code): [string, string] => [nameKey(names.of(code) ?? code), code]),
  ),
  ['uk', 'GB'],
  ['usa', 'US'],
])

/** All rows of a customer share one object, so that a setting can be given in any of them. */
function readCustomer(cells: Cells, earlier: Map<string, RowRequest['customer']>): RowRequest['customer'] {
  const { customer: name = '', service_level, country, time_zone } = cells
  const given = {
    name,
    ...(service_level && { service_level }),
    ...(country && { country: countryCodes.get(nameKey(country)) ?? country }),
    ...(time_zone && { time_zone }),
  }
  const customer = valid(checkCustomer(given), { name: 'customer' })
  const shared = earlier.get(nameKey(name)) ?? customer
  for (const setting of customerSettings)
    if (shared[setting] && customer[setting] && nameKey(shared[setting]) !== nameKey(customer[setting]))
      throw new RowError(
        `The ${setting.replace('_', ' ')} differs from ${shared[setting]} in the customer's earlier row.`,
      )
  earlier.set(nameKey(name), Object.assign(shared, { ...customer, ...shared }))
  return shared
}

const methodColumns = { email: 'contact_email', sms: 'contact_phone' } as const

const hasRequiredMethod = (cells: Cells, optional: readonly Column[]): boolean =>
  Object.values(methodColumns).some((column) => cells[column] && !optional.includes(column))

/** What an optional column holds does not keep a customer from being monitored. */
function readOptionalContact(
  cells: Cells,
  optional: readonly Column[],
): Pick<RowRequest, 'contact' | 'optional_methods' | 'warnings'> {
  if (optional.length === 0) return readContact(cells, optional)
  const optional_methods = Object.entries(methodColumns).flatMap(([kind, column]) =>
    optional.includes(cells[column] ? column : 'contact') ? kind : [],
  )
  try {
    return { ...readContact(cells, optional), optional_methods }
  } catch (error) {
    if (hasRequiredMethod(cells, optional) || !(error instanceof RowError)) throw error
    return { warnings: [error.message] }
  }
}

/** An entry in a list of addresses: `Cy <cy@acme.example>`, or a word. */
const namedOrBare = /(?:"[^"]*"|[^"<>,;@])*<[^<>]*>|[^\s,;]+/g

/** The `contact` column holds a name or, without Contact email and Contact phone, an address or number. */
function readContact(cells: Cells, optional: readonly Column[]): Pick<RowRequest, 'contact'> {
  const { contact, contact_email, contact_phone } = cells
  const alone = hasRequiredMethod(cells, optional) ? '' : (contact ?? '')
  const email = [alone.includes('@') && alone, contact_email].filter(Boolean).join(', ')
  const phone = contact_phone ?? /^[+(\d][\d\s()./-]+$/.exec(alone)?.[0]
  const listed = email.match(namedOrBare) ?? []
  const emails = listed.every((one) => one.includes('@')) ? [...new Set(listed)] : [email]
  const methods = [
    ...emails.map((address) => ({ kind: 'email', address })),
    ...(phone ? [{ kind: 'sms', address: phone }] : []),
  ]
  if (contact !== undefined && methods.length === 0)
    throw new RowError('The contact cannot be alerted: fill in Contact email or Contact phone.')
  if (methods.length === 0) return {}
  const columns = { name: 'contact', address: 'contact address' }
  return { contact: valid(checkContact({ name: contact ?? methods[0]?.address, methods }), columns) }
}

const deliveryKinds = ['roundtrip', 'forward'] as const

function readTypes(cell = ''): string[] {
  const text = cell
    .toLowerCase()
    .replace(/round[\s_-]*trip/g, 'roundtrip')
    .replace(/\bpop\b/g, 'pop3')
  const types = [...new Set(text.split(/[\s,;/+&|]+/).filter((word) => word !== '' && word !== 'and'))]
  if (types.includes('mailbox'))
    throw new RowError('A mailbox check needs a password, which an import does not take: add it afterwards.')
  const unknown = types.find((type) => ![...serviceKinds, ...deliveryKinds].some((one) => one === type))
  if (unknown === undefined) return types
  const shown = unknown.slice(0, 40).toWellFormed()
  throw new RowError(
    `"${shown}" is not a monitor type: use ${serviceKinds.join(', ')}, forward or roundtrip.`,
  )
}

function readMonitors(cells: Cells): Pick<RowRequest, 'domain' | 'monitors' | 'discover'> {
  const types = readTypes(cells.types)
  const services = serviceKinds.filter((type) => types.includes(type))
  const subjectIn = (column: 'domain' | 'address') =>
    cells[column] && valid(checkSubject({ subject: cells[column] }), { subject: column }).subject
  // If the row has a domain, a column named Address often holds the street address.
  const address = cells.address?.includes('@') || !cells.domain ? subjectIn('address') : undefined
  const subject = subjectIn('domain') ?? address
  const domain = subject?.slice(subject.lastIndexOf('@') + 1)
  const monitors = deliveryKinds.flatMap((kind) =>
    types.includes(kind) ? deliveryTest(kind, address ?? subject) : [],
  )
  if (domain !== undefined && types.length > 0 && services.length === 0) {
    if (cells.host ?? cells.port)
      throw new RowError('A test message is sent to the MX: remove host and port.')
    return { domain, monitors }
  }
  if (cells.host !== undefined) {
    const checks = serviceChecks(cells, services)
    if (domain === undefined) return { monitors: checks.map((check) => check.monitor) }
    const records = checks.some(({ monitor }) => monitor.kind === 'smtp') ? [recordsMonitor(domain)] : []
    return { domain, monitors: [...monitors, ...namedAfter(domain, checks, true), ...records] }
  }
  if (cells.port !== undefined) throw new RowError('The port needs a host.')
  if (domain === undefined) throw new RowError('The row has no domain, address or host.')
  return { domain, monitors, discover: { domain, types: services } }
}

const monitor = (name: string, kind: string, target: object): RowMonitor =>
  valid(checkMonitor({ name: shortened(name), kind, target }))

function deliveryTest(kind: (typeof deliveryKinds)[number], address: string | undefined): RowMonitor {
  if (address?.includes('@')) return valid(checkMonitor(deliveryMonitor(kind, address)))
  throw new RowError(
    kind === 'forward'
      ? 'A forward needs the address that is forwarded, like scout@acme.example.'
      : 'A round trip needs the address that its responder answers, like scout@acme.example.',
  )
}

function serviceChecks(cells: Cells, asked: readonly string[]): ServerCheck[] {
  // Spreadsheets may save a whole number as 25.0.
  const typedPort = cells.port?.replace(/[.,]0{1,2}$/, '')
  const server = valid(checkServer({ host: cells.host, ...(typedPort && { port: typedPort }) }))
  const { host, port } = server
  if (port !== undefined && asked.length > 1)
    throw new RowError('A port fits only one monitor type: use one row for each type.')
  const kinds = asked.length > 0 ? asked : [(port && serviceOnPort(port)) || 'smtp']
  const endpoint = `${inUnicode(host)}${port === undefined ? '' : `:${port}`}`
  return kinds.map((kind) => {
    const title = kind.toUpperCase()
    return { monitor: monitor(`${title} ${endpoint}`, kind, server), title, server: endpoint }
  })
}
