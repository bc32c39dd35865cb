/** The configuration file. Its entries are the API's create request bodies, with names instead of ids. */
import { type Static, type TSchema, Type } from 'typebox'
import { NewCustomer } from '../../../contract/access/customers.ts'
import { NewServiceLevel } from '../../../contract/access/service-levels.ts'
import { NewContact } from '../../../contract/alerting/contacts.ts'
import { NewPolicy } from '../../../contract/alerting/escalation-policies.ts'
import { NewSchedule } from '../../../contract/alerting/schedules.ts'
import { type Node, nodeOf } from '../../../contract/expectation.ts'
import { coverageFields } from '../../../contract/monitors/coverage.ts'
import { SystemName } from '../../../contract/monitors/mail-systems.ts'
import { NewWindow } from '../../../contract/monitors/maintenance-windows.ts'
import { NewMonitor } from '../../../contract/monitors/monitors.ts'
import { nameSchemas } from '../../../contract/names.ts'
import { field, Id, Int, Name, oneOf, orNull, query, Text, Truth } from '../../../contract/schemas.ts'
import { NewStatusPage } from '../../status-pages/contract/status-pages.ts'
import { type List, nouns } from '../core/entries.ts'
import { references, writtenName } from '../core/references.ts'

/** Replaces id references with names. `noun` is the kind of resource that this node's strings refer to. */
function withNames(node: Node, noun?: string): Node {
  const { properties, required, items, anyOf } = node
  if (noun !== undefined && node.type === 'string')
    return { ...nodeOf(Name), expects: `the name of a stored or listed ${noun}`, examples: ['Main'] }
  const members = Object.entries(properties ?? {}).map(([name, member]) => {
    const list = references.get(name)?.list
    return [writtenName(name), withNames(member, list && nouns[list])]
  })
  return {
    ...node,
    ...(properties && { properties: Object.fromEntries(members) }),
    ...(required && { required: required.map(writtenName) }),
    ...(items && { items: withNames(items, noun) }),
    ...(anyOf && { anyOf: anyOf.map((one) => withNames(one, noun)) }),
  }
}

function entry({
  // Every value in a file is set.
  properties: { customer_id: _, set_fields: __, ...members },
}: {
  properties: Record<string, TSchema>
}): TSchema {
  return withNames(nodeOf(query({ ...members, id: Type.Optional(Id) })))
}

const { service_level } = NewCustomer.properties

/** The schema for a customer excludes its nested lists. */
export const entrySchemas: Record<List, TSchema> = {
  // Service levels need no id, because their names are unique and customers refer to them by name.
  service_levels: withNames(nodeOf(NewServiceLevel)),
  customers: entry(query({ ...NewCustomer.properties, service_level: Type.Optional(service_level) })),
  contacts: entry(NewContact),
  schedules: entry(NewSchedule),
  escalation_policies: entry(NewPolicy),
  mail_systems: entry(query({ name: SystemName })),
  monitors: entry(NewMonitor),
  maintenance_windows: entry(NewWindow),
  // A stored page is empty once its monitors are deleted, and its export must still apply.
  status_pages: entry(
    query({
      ...NewStatusPage.properties,
      monitors: Type.With(NewStatusPage.properties.monitors, { minItems: 0 }),
    }),
  ),
}

export const NamedContact = query({ customer: Name, contact: Name })

const monitors = [{ name: 'Acme IMAP', kind: 'imap', target: { host: 'imap.acme.example' } }]

export const Config = Type.Unsafe<Record<string, unknown>>({
  type: 'object',
  additionalProperties: true,
  description: 'A configuration with `service_levels`, `team` and `customers`, as in the YAML file',
  examples: [{ customers: [{ name: 'Acme', service_level: 'standard', monitors }] }],
})

export const ExportQuery = query({
  customer: Type.Optional(field(Name, 'Only this customer, by name or id')),
})

const flag = (description: string) => Type.Optional(field(Truth, description, false))

export const ApplyQuery = query({
  dry_run: flag('Check everything and list the changes, but save nothing'),
  prune: flag('Delete what is missing from the lists that the configuration has, except customers'),
  delete_customers: flag('With `prune`: also delete the customers that are missing from it'),
})

const Thing = {
  type: field(oneOf(...Object.values(nouns), 'setting'), 'What it is', 'monitor'),
  name: field(Text, 'Its name', 'Acme IMAP'),
  customer: field(orNull(Text), "Its customer; null for the operator's own, and for a customer", 'Acme'),
}

const Value = (description: string, example: number) => Type.Unknown({ description, examples: [example] })

const Change = Type.Object({
  action: field(oneOf('create', 'change', 'delete'), 'What happens to it', 'change'),
  ...Thing,
  differences: Type.Array(
    Type.Object({
      field: field(Text, 'The field', 'period_s'),
      from: Value('Its old value. A secret is never shown', 300),
      to: Value('Its new value', 600),
    }),
    { description: 'For `change`: the fields that differ' },
  ),
})

export const Applied = Type.Object({
  dry_run: field(Truth, 'Whether the changes were only tried', false),
  changes: Type.Array(Change, { description: 'The changes, in the order of the configuration' }),
  unchanged: field(Int, 'How many entries are stored as they are described', 12),
  kept: field(Int, 'How many stored things are missing from its lists, and were not deleted', 0),
  monitors: Type.Array(
    Type.Object({
      name: field(Text, 'Its name', 'Mail'),
      customer: field(Text, "Its customer's name", 'Acme'),
      ...coverageFields,
    }),
    { description: 'The monitors that it creates or changes' },
  ),
  notes: Type.Array(Text, {
    description: 'Consequences to check, such as who gets alerts about Mailscout',
    examples: [[]],
  }),
})
export type Applied = Static<typeof Applied>

nameSchemas({ ConfigChange: Change, AppliedConfig: Applied })
