/**
 * Runs the steps of a plan through the same functions as the API. The long part comes first and takes no lock
 * that results, evaluation or escalation wait for. The steps that take such locks come last, and are short.
 */

import { isMailscoutError } from '../../../../common/errors.ts'
import {
  customerLimits,
  excessText,
  grownExcess,
  type Limited,
} from '../../../core/access/customer-limits.ts'
import { teamId } from '../../../core/access/team.ts'
import type { FieldError } from '../../../core/text/field-errors.ts'
import { changeCustomer, createCustomer, removeCustomer } from '../../../manage/access/customers.ts'
import { requireWithinQuota } from '../../../manage/access/known-customer.ts'
import {
  changeServiceLevel,
  createServiceLevel,
  removeServiceLevel,
} from '../../../manage/access/service-levels.ts'
import type { Actor, ById, Tx } from '../../../manage/actor.ts'
import { changeContact, createContact, removeContact } from '../../../manage/alerting/contacts.ts'
import { changePolicy, createPolicy, removePolicy } from '../../../manage/alerting/escalation-policies.ts'
import { changeSchedule, createSchedule, removeSchedule } from '../../../manage/alerting/schedules.ts'
import { found, RequestError } from '../../../manage/errors.ts'
import {
  changeMailSystem,
  createMailSystem,
  removeMailSystem,
} from '../../../manage/monitors/mail-systems.ts'
import { changeWindow, createWindow, removeWindow } from '../../../manage/monitors/maintenance-windows.ts'
import { createMonitor, removeLockedMonitors, removeMonitor } from '../../../manage/monitors/monitors.ts'
import type { Written } from '../../../manage/monitors/write.ts'
import { readExcess } from '../../../store/access/customer-limits.ts'
import { updateCustomer } from '../../../store/access/customers.ts'
import { findServiceLevelByName } from '../../../store/access/service-levels.ts'
import { outdateMonitorsOf } from '../../../store/fleet/reviews.ts'
import {
  changeStatusPage,
  createStatusPage,
  removeStatusPage,
} from '../../status-pages/manage/status-pages.ts'
import { type List, nouns, ownedLists } from '../core/entries.ts'
import { isPlaceholder } from '../core/match.ts'
import { mapReferences } from '../core/references.ts'
import { refreshStatistics } from '../store/statistics.ts'
import { refuseIfMany } from './many-errors.ts'
import { errorsAt, type Plan, type PlanStep } from './plan.ts'
import { isMoved, lockMonitorsOf, writeMonitors, writeMovedMonitor } from './write-monitors.ts'

/** The input has passed the schema of its list. */
type Operation<T> = (tx: Tx, actor: Actor, input: never) => Promise<T>
type Operations = [create: Operation<ById>, change: Operation<unknown>, remove: Operation<void>]

const operations: Record<List, Operations> = {
  service_levels: [createServiceLevel, changeServiceLevel, removeServiceLevel],
  customers: [createCustomer, changeCustomer, removeCustomer],
  contacts: [createContact, changeContact, removeContact],
  schedules: [createSchedule, changeSchedule, removeSchedule],
  escalation_policies: [createPolicy, changePolicy, removePolicy],
  mail_systems: [createMailSystem, changeMailSystem, removeMailSystem],
  // Only moves come this way. Monitors are created, edited and deleted in batches.
  monitors: [createMonitor, writeMovedMonitor, removeMonitor],
  maintenance_windows: [createWindow, changeWindow, removeWindow],
  status_pages: [createStatusPage, changeStatusPage, removeStatusPage],
}

/** By their placeholders. */
export type CreatedIds = ReadonlyMap<string, string>

/** Each moved or deleted monitor blocks its probes' results until the commit. */
export const movedOrDeletedMax = 200
const manyCreated = 500

/**
 * Continues after a rejected step, to find all errors at once. If it returns any, the caller must roll back.
 * `known`: the errors found so far. `written` and `moved`: its new and changed monitors, with their ids.
 */
export async function execute(
  tx: Tx,
  actor: Actor,
  { steps }: Plan,
  known: FieldError[],
): Promise<{ errors: FieldError[]; written: Written[]; moved: PlanStep[]; createdIds?: CreatedIds }> {
  refuseIfMany(known)
  const run = new Run({ ...tx, countsAtEnd: true }, actor, [...known])
  const excessBefore = await run.excess(steps)
  const groups = Map.groupBy(steps, ({ action, list }) => `${action} ${list}`)
  const of = (action: PlanStep['action'], ...lists: List[]) =>
    lists.flatMap((list) => groups.get(`${action} ${list}`) ?? [])
  const moved = new Set(of('change', 'monitors').filter(isMoved))
  const disruptive = moved.size + of('delete', 'monitors').length
  if (disruptive > movedOrDeletedMax)
    return { errors: [...known, tooDisruptive(disruptive)], written: [], moved: [] }
  const monitors = [
    ...of('change', 'monitors').filter((step) => !moved.has(step)),
    ...of('create', 'monitors'),
  ]
  const small = ownedLists.filter(
    (list) => !['monitors', 'maintenance_windows', 'status_pages'].includes(list),
  )

  await run.each(of('create', ...small).filter(({ owner }) => owner === teamId))
  await run.each([...of('create', 'service_levels'), ...of('change', 'service_levels')])
  await run.each(of('create', 'customers'))
  await run.each(of('change', 'customers'), (step) => changeLevelEarly(tx, step))
  await run.each(of('create', ...small).filter(({ owner }) => owner !== teamId))
  // Planning has already found all errors in these monitors. After an error, writing them would only delay
  // the rejection.
  const isWritten = run.errors.length === 0
  const written = isWritten ? await run.writeMonitors(monitors) : []
  if (isWritten && steps.filter(({ action }) => action === 'create').length >= manyCreated)
    await refreshStatistics(tx.sql)
  await run.each(of('create', 'maintenance_windows'))
  // In this order, so that a page can take over the slug or host of another.
  for (const action of ['delete', 'change', 'create'] as const) await run.each(of(action, 'status_pages'))

  await run.each([...of('change', ...small), ...moved, ...of('change', 'maintenance_windows')])
  await run.each(of('delete', 'maintenance_windows'))
  const doomed = await lockMonitorsOf(tx, of('delete', 'monitors'))
  await run.each(of('delete', 'monitors'), async ({ id }) => void found(doomed.get(id), 'monitor'))
  await removeLockedMonitors(tx, actor, [...doomed.values()])
  if (!isWritten) return { errors: run.errors, written: [], moved: [] }
  await run.each(of('change', 'customers'))
  await run.each(of('delete', 'customers', 'service_levels', ...small.toReversed()))
  // Checked last, so that a file can replace the monitors of a customer that has reached its quota.
  const grown = new Map(of('create', 'monitors').map((step) => [step.owner, step]))
  await run.each([...grown.values()], ({ owner }) => requireWithinQuota(tx.sql, owner ?? ''))
  const shrunk = of('change', 'customers').filter(
    (step) => step.fields.service_level !== step.before?.service_level,
  )
  await run.each(shrunk, ({ id }) => requireWithinQuota(tx.sql, id))
  const excess = grownExcess(excessBefore, await run.excess(steps))
  if (excess !== undefined)
    run.errors.push({ field: 'customers', message: `is refused. ${excessText(excess)}` })
  return { errors: run.errors, written, moved: [...moved], createdIds: run.createdIds }
}

const tooDisruptive = (count: number): FieldError => ({
  field: 'customers',
  message:
    `would delete or change the target of ${count} monitors: ` +
    `the limit is ${movedOrDeletedMax} at once, so make the change in several steps`,
})

/**
 * Sets the new country and service level early, so that contacts and monitors are checked against them.
 * `changeCustomer` runs after the monitors are changed.
 */
async function changeLevelEarly({ sql }: Tx, { id, fields, before }: PlanStep): Promise<void> {
  if (fields.service_level !== before?.service_level) await outdateMonitorsOf(sql, id)
  const level = await findServiceLevelByName(sql, String(fields.service_level))
  await updateCustomer(sql, id, {
    country: fields.country as never,
    ...(level && { service_level_id: level.id }),
  })
}

class Run {
  readonly errors: FieldError[]
  readonly createdIds = new Map<string, string>()
  readonly #tx: Tx
  readonly #actor: Actor

  constructor(tx: Tx, actor: Actor, errors: FieldError[]) {
    this.#tx = tx
    this.#actor = actor
    this.errors = errors
  }

  async each(steps: readonly PlanStep[], work = (step: PlanStep) => this.#perform(step)): Promise<void> {
    for (const planned of steps) {
      const step = this.#withIds(planned)
      try {
        if (step !== undefined) await work(step)
      } catch (error) {
        this.errors.push(...errorsOf(planned, error))
        refuseIfMany(this.errors)
      }
    }
  }

  /** The exceeded limits of the customers that these steps change. Customers not yet created are skipped. */
  excess(steps: readonly PlanStep[]) {
    const owners = steps.flatMap(({ owner }) => (owner === null ? [] : (this.createdIds.get(owner) ?? owner)))
    const ids = [...new Set(owners)].filter((id) => !isPlaceholder(id))
    return readExcess(this.#tx.sql, ids, ids.length === 0 ? [] : (Object.keys(customerLimits) as Limited[]))
  }

  async writeMonitors(steps: readonly PlanStep[]): Promise<Written[]> {
    const resolved = steps.flatMap((step) => this.#withIds(step) ?? [])
    const { change = [], create = [] } = Object.groupBy(resolved, ({ action }) => action)
    const written = await writeMonitors(this.#tx, this.#actor, change, create)
    for (const [index, { id }] of create.entries())
      this.createdIds.set(id, written[change.length + index]?.id ?? id)
    return written
  }

  async #perform({ action, list, id, owner, fields }: PlanStep): Promise<void> {
    const [create, change, remove] = operations[list]
    if (action === 'delete') await remove(this.#tx, this.#actor, { id } as never)
    else if (action === 'change') await change(this.#tx, this.#actor, { ...fields, id } as never)
    else {
      const input = { ...fields, ...(owner !== null && { customer_id: owner }) }
      this.createdIds.set(id, (await create(this.#tx, this.#actor, input as never)).id)
    }
  }

  /**
   * Replaces placeholders with real ids. Undefined if the step needs an object that could not be created,
   * which has already been reported.
   */
  #withIds(step: PlanStep): PlanStep | undefined {
    let isComplete = true
    const real = (id: string) => {
      const known = isPlaceholder(id) ? this.createdIds.get(id) : id
      isComplete &&= known !== undefined
      return known ?? id
    }
    const resolved = {
      ...step,
      owner: step.owner && real(step.owner),
      fields: mapReferences(step.fields, real),
    }
    if (!isComplete && this.errors.length === 0) throw new Error(`${step.path} was run too early`)
    return isComplete ? resolved : undefined
  }
}

const refusals = ['REQUEST_INVALID', 'CONFLICT', 'SERVICE_LEVEL_EXCEEDED', 'FORBIDDEN', 'NOT_FOUND']

function errorsOf({ action, list, name, customer, path }: PlanStep, error: unknown): FieldError[] {
  if (!isMailscoutError(error) || !refusals.includes(error.code)) throw error
  if (action === 'delete') {
    const what = `the ${nouns[list]} "${name}"${customer === null ? '' : ` of ${customer}`}`
    return [{ field: 'prune', message: `cannot delete ${what}. ${error.message}` }]
  }
  if (error instanceof RequestError) return errorsAt(path, error.errors)
  return [{ field: path || nouns[list], message: `is refused. ${error.message}` }]
}
