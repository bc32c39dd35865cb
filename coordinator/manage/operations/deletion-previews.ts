/**
 * What each deletion would do. A preview runs in a transaction that is rolled back. Where a deletion can be
 * rejected, the preview carries it out, so that its rules exist only once.
 */
import { type Consequence, type Effect, namesMax } from '../../contract/deletion.ts'
import type { ProbeFate } from '../../core/fleet/drain.ts'
import { type ChannelKind, channelNames } from '../../core/notifications/channels.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { featureDependents } from '../../features/stored.ts'
import { readProbeLoss } from '../../flow/fleet/drain-effect.ts'
import type { StoredSettings } from '../../settings/stored.ts'
import { findApiKey } from '../../store/access/api-keys.ts'
import { findCustomer } from '../../store/access/customers.ts'
import { findProbe } from '../../store/fleet/probes.ts'
import { findMailSystem } from '../../store/monitors/mail-systems.ts'
import { findMaintenanceWindow, readMaintenanceOf } from '../../store/monitors/maintenance.ts'
import { findMonitor } from '../../store/monitors/monitor-rows.ts'
import * as dependents from '../../store/operations/dependents.ts'
import { findReporter } from '../../store/reporters/reporters.ts'
import { removeServiceLevel } from '../access/service-levels.ts'
import type { Actor, ById, Tx } from '../actor.ts'
import { removeContact } from '../alerting/contacts.ts'
import { removePolicy } from '../alerting/escalation-policies.ts'
import { removeSchedule } from '../alerting/schedules.ts'
import { found } from '../errors.ts'
import { removeWindow } from '../monitors/maintenance-windows.ts'
import { movesForwards } from '../settings/forward-mailbox.ts'
import { readStored } from '../settings/settings.ts'

export type Preview = (tx: Tx, actor: Actor, input: ById) => Promise<Consequence[]>

const listed = (effect: Effect, names: readonly string[]): Consequence => ({
  effect,
  count: names.length,
  names: names.slice(0, namesMax),
})

const lostSystemAlerts = (destinations: StoredSettings['operator_destinations']): Consequence =>
  listed(
    'lost_system_alerts',
    destinations.map(({ kind }) => channelNames[kind]),
  )

export const previewCustomer: Preview = async ({ sql }, actor, { id }) => {
  found(await findCustomer(sql, actor.customer_id, id), 'customer')
  return [...(await dependents.dependentsOfCustomer(sql, id)), ...(await featureDependents(sql, id, null))]
}

export const previewMonitor: Preview = async ({ sql }, actor, { id }) => {
  const monitor = found(await findMonitor(sql, actor.customer_id, id), 'monitor')
  return [
    ...(await dependents.dependentsOfMonitor(sql, monitor)),
    ...(await featureDependents(sql, monitor.customer_id, id)),
  ]
}

export const previewContact: Preview = async (tx, actor, { id }) => {
  const users = await dependents.dependentsOfContact(tx.sql, id)
  const systemAlerts = async () =>
    actor.scope === 'operator' ? (await readStored(tx)).operator_destinations : []
  const before = await systemAlerts()
  await removeContact(tx, actor, { id })
  return [...users, lostSystemAlerts((await systemAlerts()).length === 0 ? before : [])]
}

export const previewPolicy: Preview = (...given) => removePolicy(...given).then(() => [])

export const previewServiceLevel: Preview = (...given) => removeServiceLevel(...given).then(() => [])

export const previewSchedule: Preview = async (tx, actor, { id }) => {
  const feeds = await dependents.dependentsOfSchedule(tx.sql, id)
  await removeSchedule(tx, actor, { id })
  return feeds
}

export const previewMailSystem: Preview = async ({ sql }, actor, { id }) =>
  dependents.dependentsOfMailSystem(
    sql,
    found(await findMailSystem(sql, actor.customer_id, id), 'mail system'),
  )

export const previewWindow: Preview = async (tx, actor, { id }) => {
  const window = found(await findMaintenanceWindow(tx.sql, actor.customer_id, id), 'maintenance window')
  const down = await dependents.monitorsThatAreDown(tx.sql, window.customer_id)
  const before = await readMaintenanceOf(tx.sql, down)
  await removeWindow(tx, actor, { id })
  const after = await readMaintenanceOf(tx.sql, down)
  const alerting = down.filter((monitor) => before(monitor) !== null && after(monitor) === null)
  return [
    listed(
      'alerting_monitors',
      alerting.map(({ name }) => name),
    ),
  ]
}

export const previewApiKey: Preview = async ({ sql }, actor, { id }) =>
  dependents.dependentsOfApiKey(sql, found(await findApiKey(sql, actor.customer_id, id), 'API key').id)

export const previewReporter: Preview = async ({ sql }, actor, { id }) =>
  dependents.dependentsOfReporter(sql, found(await findReporter(sql, actor.customer_id, id), 'reporter').id)

const probeLosses = async ({ sql }: Tx, id: string, fate: ProbeFate): Promise<Consequence[]> =>
  [...(await readProbeLoss(sql, id, fate))].map(([effect, names]) => listed(effect, names.toSorted()))

export const previewProbe =
  (fate: ProbeFate): Preview =>
  async (tx, _, { id }) =>
    probeLosses(tx, found(await findProbe(tx.sql, id), 'probe').id, fate)

export const previewChannel =
  (channel: ChannelKind): Preview =>
  async (tx) => [
    ...(await dependents.dependentsOfChannel(tx.sql, channel)),
    lostSystemAlerts((await readStored(tx)).operator_destinations.filter(({ kind }) => kind === channel)),
  ]

export const previewMailAccount: Preview = async (tx, ...rest) => {
  const { smtp, smtp_uses_mail_account } = await readStored(tx)
  return [
    ...(await probeLosses(tx, builtInProbeId, 'without_mail')),
    ...(smtp_uses_mail_account && smtp === null ? await previewChannel('email')(tx, ...rest) : []),
  ]
}

export const previewForwardMailbox: Preview = async (tx) =>
  movesForwards(await readStored(tx), null) ? dependents.dependentsOfForwardAddress(tx.sql) : []
