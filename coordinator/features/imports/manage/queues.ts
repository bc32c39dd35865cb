/**
 * Processes the rows of imports. Each step is a transaction, so any coordinator can continue where another
 * one stopped, and a row is imported completely or not at all.
 */

import { isMailscoutError } from '../../../../common/errors.ts'
import { uuidv7 } from '../../../../common/runtime.ts'
import type { Discoverer } from '../../../core/monitors/discovery/admission.ts'
import { propose } from '../../../core/monitors/discovery/propose.ts'
import { stackOf } from '../../../core/monitors/discovery/stacks.ts'
import { ambiguousName } from '../../../core/text/field-errors.ts'
import type { DatabaseContext, Transaction } from '../../../flow/context.ts'
import type { HeavyWork } from '../../../flow/heavy-work.ts'
import { oneByOne, type Queue } from '../../../flow/queues/queue.ts'
import type { ManageContext, Tx } from '../../../manage/actor.ts'
import { type FieldError, RequestError } from '../../../manage/errors.ts'
import { coverageOfSaved } from '../../../manage/monitors/coverage.ts'
import { announce } from '../../../store/db/announce.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { dryRun } from '../../../store/db/dry-run.ts'
import { isConnectionError, isLostRace } from '../../../store/db/errors.ts'
import {
  insertDiscovery,
  lockDiscoveryLoad,
  readFleetAbilities,
} from '../../../store/monitors/discoveries.ts'
import { applyConfig, loadSnapshot } from '../../configuration/manage/apply.ts'
import { tryLockConfig } from '../../configuration/store/snapshot.ts'
import {
  allotSlots,
  chooseProposals,
  freeDiscoverySlots,
  needsAnotherProbe,
  nothingFoundError,
} from '../core/discovered.ts'
import { namedAfter } from '../core/monitor-names.ts'
import type { RowOutcome } from '../core/rows.ts'
import {
  advanceRow,
  claimAbandonedRows,
  claimDiscoveredRows,
  claimQueuedRows,
  type DiscoveredRow,
  discoveredRows,
  keyOfRow,
  lockRow,
  nextRowsToApply,
  type OpenRow,
  queuedRows,
  type RowToApply,
  rowsToApply,
  startRowDiscovery,
} from '../store/imports.ts'
import { describeStep } from './describe-step.ts'
import { customerOnly, desiredOf, label } from './desired-row.ts'

type Context = DatabaseContext & { heavyWork: HeavyWork }

const fail = (sql: Sql, row: OpenRow, error: string, left_out = row.outcome.left_out) =>
  advanceRow(sql, row, { state: 'failed', outcome: { created: [], existing: [], left_out, error } })

/** `probe_id` is null if no probe can look the domain up. */
type LookUp = { row: OpenRow; probe_id: string | null }

export const importLookUpQueue = (): Queue<LookUp> => ({
  rows: queuedRows,
  title: 'Import',
  async claim(sql, selection) {
    const { probes } = await lockDiscoveryLoad(sql, null)
    if (probes.length === 0)
      return (await claimAbandonedRows(sql, selection)).map((row) => ({ row, probe_id: null }))
    return allotSlots(await claimQueuedRows(sql, selection, freeDiscoverySlots(probes).length), probes)
  },
  keyOf: ({ row }) => keyOfRow(row),
  handle: oneByOne(askProbe),
})

async function askProbe({ sql, runtime }: Transaction, { row, probe_id }: LookUp): Promise<void> {
  if (probe_id === null)
    return await fail(sql, row, 'No connected probe can look up the domain: start a probe, or give the host.')
  const id = uuidv7(runtime)
  const subject = row.request.discover?.domain ?? ''
  await insertDiscovery(sql, { id, customer_id: null, probe_id, subject })
  await startRowDiscovery(sql, row, id)
  await announce(sql, 'probe', { probe_id, discoveries: true })
}

export const importProposalQueue = (): Queue<DiscoveredRow> => ({
  rows: discoveredRows,
  title: 'Import',
  claim: claimDiscoveredRows,
  keyOf: keyOfRow,
  async handle({ sql }, rows) {
    const fleet = await readFleetAbilities(sql)
    const { probes } = await lockDiscoveryLoad(sql, null)
    for (const row of rows) await takeResult(sql, row, fleet, probes)
  },
})

async function takeResult(
  sql: Sql,
  { report, probe_id, ...row }: DiscoveredRow,
  fleet: Parameters<typeof propose>[1],
  discoverers: readonly Discoverer[],
): Promise<void> {
  const { request, outcome } = row
  const { domain: subject = '', types = [], is_repeated, tried = [] } = request.discover ?? {}
  if (report === null || probe_id === null || report.refusal !== undefined) {
    // Retry once, because a restart of the probe or the coordinator can lose a report.
    const again = { ...request, discover: { domain: subject, types, tried, is_repeated: true } }
    if (is_repeated)
      await fail(sql, row, report?.refusal ?? 'The probe did not answer. Import the row again.')
    else await advanceRow(sql, row, { state: 'queued', outcome, request: again })
    return
  }
  const discover = { domain: subject, types, tried: [...tried, probe_id] }
  if (needsAnotherProbe(report, discover.tried, discoverers))
    return await advanceRow(sql, row, { state: 'queued', outcome, request: { ...request, discover } })
  const chosen = chooseProposals(propose({ subject, probe_id, report }, fleet), types)
  const { ofDomain, checks, left_out } = chosen
  const warnings = [...(request.warnings ?? []), ...chosen.warnings]
  const monitors = [...request.monitors, ...ofDomain, ...namedAfter(subject, checks)]
  if (monitors.length === 0) await fail(sql, row, nothingFoundError(report), left_out)
  else
    await advanceRow(sql, row, {
      state: 'checking',
      request: { ...request, monitors, warnings, left_out, stack: stackOf(report.services) },
      outcome: { ...outcome, left_out },
    })
}

export function importQueue(context: Context): Queue<RowToApply> {
  let wasApplied = false
  return {
    rows: rowsToApply,
    title: 'Import',
    claim: nextRowsToApply,
    keyOf: keyOfRow,
    leaseMs: 0,
    async perform(row) {
      wasApplied = await applyInWorker(context, row)
    },
    // Otherwise the configuration is locked, and the same row would come again.
    goesOn: () => wasApplied,
  }
}

async function applyInWorker(
  { database: { system }, heavyWork }: Context,
  row: RowToApply,
): Promise<boolean> {
  const task = { module: import.meta.url, run: applyRow }
  try {
    return await heavyWork.run({ owner: 'imports', name: 'import row' }, task, () => row)
  } catch (error) {
    if (!isMailscoutError(error, 'RESOURCE_LIMIT')) throw error
    await fail(system, row, `${error.message}. Then import the row again.`)
    return true
  }
}

/** The preview is the same change as the import, rolled back. */
export async function applyRow(context: ManageContext, row: RowToApply): Promise<boolean> {
  const { system } = context.database
  const apply = async (sql: Sql): Promise<RowOutcome | undefined> => {
    if (!(await tryLockConfig(sql, null)) || !(await lockRow(sql, row))) return undefined
    const tx: Tx = { ...context, sql, keepsOperatorContact: true }
    const snapshot = await loadSnapshot(tx, row.actor, customerOnly(row.request))
    const { desired, existing, left_out, warnings, contact, knownIds, ...facts } = desiredOf(
      row.request,
      row,
      snapshot.stored,
    )
    const {
      steps: planned,
      monitorIds: monitor_ids,
      createdIds,
      finish,
    } = await applyConfig(tx, row.actor, desired, snapshot)
    const steps = planned.filter(({ action }) => action === 'create')
    const coverage = await coverageOfSaved(tx, monitor_ids)
    await finish()
    const outcome = {
      created: steps.map(({ list, name }) => label(list, name)),
      existing,
      left_out: [...left_out, ...(row.request.left_out ?? [])],
      error: null,
      ...facts,
      given_policy: planned.flatMap(({ action, list, name }) =>
        action === 'change' && list === 'monitors' ? name : [],
      ),
      details: steps.map((step) => describeStep(step, contact, coverage)),
      warnings: [...(row.request.warnings ?? []), ...warnings],
    }
    const named = steps.filter(({ list }) => list === 'customers' || list === 'contacts')
    const about_ids = [...knownIds, ...named.flatMap(({ id }) => createdIds.get(id) ?? [])]
    // The ids of a preview are rolled back, so only the imported row has this one.
    const customer_id = about_ids[0] ?? null
    await advanceRow(sql, row, { state: 'imported', outcome: { ...outcome, customer_id }, about_ids })
    return outcome
  }
  try {
    if (row.is_started) return (await system.begin(apply)) !== undefined
    const outcome = await dryRun((work: (sql: Sql) => Promise<never>) => system.begin(work), apply)
    if (outcome !== undefined) await advanceRow(system, row, { state: 'ready', outcome })
    return outcome !== undefined
  } catch (error) {
    if (isConnectionError(error) || isLostRace(error)) throw error
    // An error in this row must not block the others.
    if (!(error instanceof RequestError)) context.logger.error({ err: error }, 'a row was not imported')
    const unexpected = 'The row could not be saved: import it again. The log has the details.'
    await fail(system, row, error instanceof RequestError ? error.errors.map(asText).join(' ') : unexpected)
    return true
  }
}

/** Rewords an error for an import row, which has columns instead of a configuration file's fields and ids. */
function asText(error: FieldError): string {
  const [owner = '', ...path] = error.field
    .split('.')
    .filter((part) => !/^\d+$|^(target|methods)$/.test(part))
  const what = [owner.replace(/s$/, ''), ...path].join(' ').replace('customer service_level', 'service level')
  const message =
    error.code === 'ambiguous_name' ? `${ambiguousName(error.params)}. Rename one first` : error.message
  return `The ${what} ${message}.`
}
