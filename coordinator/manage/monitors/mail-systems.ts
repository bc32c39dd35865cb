import { uuidv7 } from '../../../common/runtime.ts'
import type { NewSystem } from '../../contract/monitors/mail-systems.ts'
import { kindName } from '../../core/monitors/mail-system.ts'
import { reviewAfterEdit } from '../../store/alerting/reviews.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import {
  deleteMailSystem,
  findMailSystem,
  insertMailSystem,
  type MailSystemRow,
  monitorsOfSystems,
  renameMailSystem,
} from '../../store/monitors/mail-systems.ts'
import type { MonitorRow } from '../../store/monitors/monitor-rows.ts'
import { findMonitors } from '../../store/monitors/monitor-rows.ts'
import { requireCustomer } from '../access/known-customer.ts'
import { withinLimits } from '../access/limits.ts'
import { type Actor, audit, type ById, customerOf, type Tx } from '../actor.ts'
import { type FieldError, found, RequestError } from '../errors.ts'
import { addMonitors, type NewMonitorRequest, type PreparedMonitor, prepareMonitor } from './monitors.ts'

export type SystemWithMonitors = MailSystemRow & { monitors: MonitorRow[] }

export async function createMailSystem(tx: Tx, actor: Actor, input: NewSystem): Promise<SystemWithMonitors> {
  const customer_id = customerOf(actor, input.customer_id)
  const system = { id: uuidv7(tx.runtime), customer_id, name: input.name }
  await requireCustomer(tx.sql, customer_id)
  await withinLimits(tx, system, ['mail_systems'], () => insertMailSystem(tx.sql, system))
  const added = await addMonitors(tx, customer_id, await prepareMembers(tx, customer_id, system.id, input))
  const created = await readMailSystem(tx.sql, customer_id, system.id)
  const monitors = created.monitors.map(({ id }) => id)
  await audit(tx, actor, 'mail_system.create', system, { name: system.name, monitors })
  const sharingOf = (id: string) => added.find(({ monitor }) => monitor.id === id)?.warnings() ?? []
  return { ...created, monitors: created.monitors.map((one) => ({ ...one, sharing: sharingOf(one.id) })) }
}

export async function changeMailSystem(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & { name?: string },
): Promise<SystemWithMonitors> {
  const system = await known(tx.sql, actor.customer_id, id)
  await renameMailSystem(tx.sql, { ...system, ...change })
  await announceSystem(tx.sql, system)
  await audit(tx, actor, 'mail_system.change', system, change)
  return await readMailSystem(tx.sql, actor.customer_id, id)
}

export async function removeMailSystem(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const system = await known(tx.sql, actor.customer_id, id)
  await announceSystem(tx.sql, system)
  await reviewAfterEdit(tx.sql, system.customer_id)
  await deleteMailSystem(tx.sql, system.customer_id, id)
  await audit(tx, actor, 'mail_system.delete', system)
}

export async function readMailSystem(sql: Sql, whose: Whose, id: string): Promise<SystemWithMonitors> {
  const system = await known(sql, whose, id)
  const ids = (await monitorsOfSystems(sql, [system])).map((monitor) => monitor.id)
  return { ...system, monitors: await findMonitors(sql, whose, ids) }
}

const known = async (sql: Sql, whose: Whose, id: string): Promise<MailSystemRow> =>
  found(await findMailSystem(sql, whose, id), 'mail system')

/** Notifies the dashboards that the system's monitors have changed, and returns their ids. */
async function announceSystem(sql: Sql, system: MailSystemRow): Promise<string[]> {
  const ids = (await monitorsOfSystems(sql, [system])).map(({ id }) => id)
  for (const id of ids) await announce(sql, 'live', { kind: 'monitor', customer_id: system.customer_id, id })
  return ids
}

/** The requested monitors, with the shared settings merged in. */
function membersOf(
  { customer_id: _, name: systemName, monitors = [], ...common }: NewSystem,
  mail_system_id: string,
): NewMonitorRequest[] {
  return monitors.map((monitor, index) => {
    const before = monitors.slice(0, index).filter(({ kind }) => kind === monitor.kind).length
    const name = `${systemName} ${kindName(monitor.kind)}${before === 0 ? '' : ` ${before + 1}`}`
    return { name, ...common, ...monitor, mail_system_id }
  })
}

/** Throws the errors of all monitors at once, each with its path, like `monitors.1.target.host`. */
async function prepareMembers(
  tx: Tx,
  customer_id: string,
  mail_system_id: string,
  request: NewSystem,
): Promise<PreparedMonitor[]> {
  const { customer_id: _, name: __, monitors: asked = [], ...common } = request
  const prepared: PreparedMonitor[] = []
  const errors: RequestError[] = []
  const members = membersOf(request, mail_system_id)
  for (const [index, member] of members.entries()) {
    const place = (error: FieldError): FieldError => {
      const { field } = error
      const [name = ''] = field.split('.')
      const isShared = name in common && !(name in (asked[index] ?? {}))
      return { ...error, field: isShared ? field : `monitors.${index}.${field}` }
    }
    try {
      prepared.push(await prepareMonitor(tx, customer_id, member))
    } catch (error) {
      if (!(error instanceof RequestError)) throw error
      errors.push(new RequestError(error.errors.map(place), error.code))
    }
  }
  const [first] = errors
  if (first === undefined) return prepared
  const alike = errors.filter(({ code }) => code === first.code).flatMap(({ errors }) => errors)
  throw new RequestError([...new Map(alike.map((error) => [error.field, error])).values()], first.code)
}
