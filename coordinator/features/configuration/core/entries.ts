/** A configuration as plain data: the desired state, the stored state, and the changes between them. */

/** Ordered so that each list refers only to earlier lists. */
export const ownedLists = [
  'contacts',
  'schedules',
  'escalation_policies',
  'mail_systems',
  'monitors',
  'maintenance_windows',
  'status_pages',
] as const
export const teamLists = ['contacts', 'schedules', 'escalation_policies'] as const
export type OwnedList = (typeof ownedLists)[number]
export type List = OwnedList | 'service_levels' | 'customers'

export const nouns: Record<List, string> = {
  service_levels: 'service level',
  customers: 'customer',
  contacts: 'contact',
  schedules: 'schedule',
  escalation_policies: 'escalation policy',
  mail_systems: 'mail system',
  monitors: 'monitor',
  maintenance_windows: 'maintenance window',
  status_pages: 'status page',
}

/** The field by which an entry is recognized. */
export const nameField = (list: List) => (list === 'status_pages' ? 'title' : 'name')

/** In the API's input format, including the name. */
export type Fields = Record<string, unknown>

export type Entry = {
  /** The path for error messages, like `customers.0.monitors.3`. */
  path: string
  name: string
  id?: string
  /** Only its `external_id` may match a stored object, never its name. */
  ignoresName?: true
  /** References are names. Null: the entry is invalid, but others may still refer to it. */
  fields: Fields | null
}

/** A list that is absent is left alone, even when pruning. */
export type Lists = Partial<Record<OwnedList, Entry[]>>
export type OperatorContact = { customer: string; contact: string }
export type Desired = {
  /** Null: the operator's destinations are set by hand. */
  operator_contact?: OperatorContact | null
  service_levels?: Entry[]
  team?: Lists
  customers?: (Entry & { lists: Lists })[]
}

/** `owner`: a customer or the team; null for service levels and customers. References are ids. */
export type Stored = { list: List; owner: string | null; id: string; name: string; fields: Fields }

/** Names that differ only in case, spacing or the width of letters are the same name. */
export const nameKey = (name: string): string =>
  name.normalize('NFKC').trim().replace(/\s+/g, ' ').toLowerCase()

export const scopeOf = (list: List, owner: string | null): string => `${list} ${owner}`
