/** Makes the stored configuration match a desired one. Used by both `mailscout apply` and imports. */

import { teamId } from '../../../core/access/team.ts'
import type { FieldError } from '../../../core/text/field-errors.ts'
import type { Actor, Tx } from '../../../manage/actor.ts'
import { RequestError } from '../../../manage/errors.ts'
import { finishWrites } from '../../../manage/monitors/write.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import type { Desired, Stored } from '../core/entries.ts'
import { isPlaceholder, matchEntries } from '../core/match.ts'
import { type CreatedIds, execute } from './execute.ts'
import { refuseIfMany } from './many-errors.ts'
import { type Plan, type Pruning, planSteps } from './plan.ts'
import { loadOwned, loadSecrets, loadUnowned } from './stored.ts'

export type Snapshot = { stored: Stored[]; nowMs: number }

type AppliedPlan = Plan & {
  /** The monitors that were created or changed. */
  monitorIds: string[]
  createdIds: CreatedIds
  /** Must be called, and as late as possible, because it takes the locks that alerting waits for. */
  finish: () => Promise<void>
}

/** Loads owned objects only for the customers that `desired` lists. */
export async function loadSnapshot({ sql }: Tx, actor: Actor, desired: Desired): Promise<Snapshot> {
  const unowned = await loadUnowned(sql, actor.customer_id)
  const customers = (desired.customers ?? []).map((customer) => ({ ...customer, lists: {} }))
  const named = matchEntries({ customers }, unowned).matches.map(({ id }) => id)
  const owners = [
    ...named.filter((id) => !isPlaceholder(id)),
    ...(actor.customer_id === null ? [teamId] : []),
  ]
  const nowMs = await databaseNowMs(sql)
  return { stored: [...unowned, ...(await loadOwned(sql, owners, nowMs))], nowMs }
}

/**
 * The caller holds `tryLockConfig`, and rolls back for a dry run. `errors`: errors found while parsing.
 * @throws RequestError with all errors; the caller must then roll back.
 */
export async function applyConfig(
  tx: Tx,
  actor: Actor,
  desired: Desired,
  { stored, nowMs }: Snapshot,
  { errors: known = [], ...pruning }: Pruning & { errors?: FieldError[] } = {},
): Promise<AppliedPlan> {
  const planning = { ...pruning, context: tx, actor, nowMs, openSecret: await loadSecrets(tx, stored) }
  const plan = planSteps(matchEntries(desired, stored), stored, planning)
  // Skip deletions after an error. An invalid entry may not match its object, and deleting that object would
  // add a misleading "in use" error.
  const isValid = known.length + plan.errors.length === 0
  const steps = plan.steps.filter(({ action }) => isValid || action !== 'delete')
  const done = await execute(tx, actor, { ...plan, steps }, [...known, ...plan.errors])
  const { errors, written, moved, createdIds = new Map() } = done
  refuseIfMany(errors)
  if (errors.length > 0) throw new RequestError(errors)
  const monitorIds = [...moved, ...written].map(({ id }) => id)
  return { ...plan, monitorIds, createdIds, finish: () => finishWrites(tx, written) }
}
