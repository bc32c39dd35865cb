/**
 * A row of an import, and its states.
 *
 *   queued ─► discovering ─► checking ─► ready ─(started)─► imported
 *
 * A row that names its servers begins at `checking`, the dry run behind the preview. Any state can lead to
 * `failed`.
 */

import type { Kind, ServiceKind } from '../../../../common/monitor-types/kinds.ts'
import type { Stack } from '../../../core/monitors/discovery/stacks.ts'
import type { Coverage } from '../../../core/monitors/time-to-alert/coverage.ts'
import type { List } from '../../configuration/core/entries.ts'

export const rowStates = ['queued', 'discovering', 'checking', 'ready', 'imported', 'failed'] as const
export type RowState = (typeof rowStates)[number]

export const importRowsMax = 1000
export const importBytesMax = 1024 * 1024

export type RowMonitor = { name: string; kind: Kind; target: object }

/** What a row gets if it names no delivery test itself. */
export const deliveryChoices = ['none', 'recommended', 'forward', 'roundtrip'] as const
export type DeliveryChoice = (typeof deliveryChoices)[number]

export const customerSettings = ['service_level', 'country', 'time_zone'] as const

export type RowContact = { name: string; methods: { kind: 'sms' | 'email'; address: string }[] }

export type RowRequest = {
  customer: { name: string } & Partial<Record<(typeof customerSettings)[number], string>>
  contact?: RowContact
  /** The kinds of method that are left out if they are unusable, instead of failing the row. */
  optional_methods?: string[]
  /** The customer's domain, in its ASCII form. Absent if the row has only a host. */
  domain?: string
  monitors: RowMonitor[]
  /** Added to `monitors` last, because the recommendation depends on the discovery. */
  delivery_test?: DeliveryChoice
  /** Null if the discovery could not tell. */
  stack?: Stack | null
  /** If `types` is empty, the recommended monitors are created. `tried`: the probes that reached no MX. */
  discover?: { domain: string; types: ServiceKind[]; is_repeated?: boolean; tried?: string[] }
  /** What the discovery found and did not choose. */
  left_out?: string[]
  warnings?: string[]
  /** The number of an earlier row that asks for the same. */
  duplicate_of?: number
}

/** Enough of a monitor to tell which probes can test it. */
export type Planned = { kind: Kind; target: { domain?: string; port?: number; dns_only?: boolean } }

/** Within a customer, `key` is equal for the same thing. */
export type Creation = {
  list: List
  key: string
  label: string
  settings: string
  monitor?: Planned
  coverage?: Coverage
}

/** Sentences and labels for people. In a preview, `created` is what would be created. */
export type RowOutcome = {
  created: string[]
  existing: string[]
  left_out: string[]
  error: string | null
  details?: Creation[]
  mail_system?: string
  /** Neither the row nor the service level has a policy for its new monitors. */
  alerts_nobody?: boolean
  /** Its existing monitors that alert nobody, and get no policy from it. */
  unalerted_ids?: string[]
  /** The names of its existing monitors that had no policy, and get its own. */
  given_policy?: string[]
  customer_id?: string | null
  warnings?: string[]
}

export const noOutcome: RowOutcome = { created: [], existing: [], left_out: [], error: null }

export const importStates = ['preparing', 'ready', 'importing', 'done'] as const

export function importState(isStarted: boolean, rows: readonly { state: RowState }[]) {
  const isAnyIn = (...states: RowState[]) => rows.some(({ state }) => states.includes(state))
  const isPreparing = isAnyIn('queued', 'discovering', 'checking')
  if (!isStarted) return isPreparing ? 'preparing' : 'ready'
  return isPreparing || isAnyIn('ready') ? 'importing' : 'done'
}
