/**
 * A row of an import, and its states.
 *
 *   queued ─► discovering ─► checking ─► ready ─(started)─► imported
 *
 * A row that names its servers begins at `checking`, the dry run behind the preview. Any state can lead to
 * `failed`.
 */

import type { Kind, ServiceKind } from '../../../common/monitor-types/kinds.ts'
export const rowStates = ['queued', 'discovering', 'checking', 'ready', 'imported', 'failed'] as const
export type RowState = (typeof rowStates)[number]

export const importRowsMax = 1000
export const importBytesMax = 1024 * 1024

export type RowMonitor = { name: string; kind: Kind; target: object }

export const customerSettings = ['service_level', 'country', 'time_zone'] as const

export type RowRequest = {
  customer: { name: string } & Partial<Record<(typeof customerSettings)[number], string>>
  contact?: { name: string; methods: { kind: 'sms' | 'email'; address: string }[] }
  monitors: RowMonitor[]
  /** If `types` is empty, the recommended monitors are created. */
  discover?: { domain: string; types: ServiceKind[]; is_repeated?: boolean }
  /** What the discovery found and did not choose. */
  left_out?: string[]
}

/** Sentences and labels for people. In a preview, `created` is what would be created. */
export type RowOutcome = { created: string[]; existing: string[]; left_out: string[]; error: string | null }

export const noOutcome: RowOutcome = { created: [], existing: [], left_out: [], error: null }

export const importStates = ['preparing', 'ready', 'importing', 'done'] as const

export function importState(isStarted: boolean, rows: readonly { state: RowState }[]) {
  const isAnyIn = (...states: RowState[]) => rows.some(({ state }) => states.includes(state))
  const isPreparing = isAnyIn('queued', 'discovering', 'checking')
  if (!isStarted) return isPreparing ? 'preparing' : 'ready'
  return isPreparing || isAnyIn('ready') ? 'importing' : 'done'
}
