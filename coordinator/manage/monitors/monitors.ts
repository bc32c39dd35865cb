import { isDeepStrictEqual } from 'node:util'
import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { jobStartMsMax } from '../../../common/limits.ts'
import { testsForwardMailbox } from '../../../common/monitor-types/forward-target.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { MonitorChange, NewMonitor, PresetChange } from '../../contract/monitors/monitors.ts'
import type { ApiTarget } from '../../contract/monitors/target.ts'
import { noIdentifiers } from '../../core/access/identifiers.ts'
import { signatureOf } from '../../core/access/signature.ts'
import {
  derivedOf,
  mayBeEcho,
  type Wish,
  withoutStaleEcho,
  withoutWish,
} from '../../core/monitors/settings/wish.ts'
import { removeMonitors } from '../../flow/monitors/remove-monitor.ts'
import { readReplacedSettings } from '../../store/access/audit-log.ts'
import type { ServiceLevel } from '../../store/access/service-levels.ts'
import { findOnlyPolicyId, lockEscalationPolicy } from '../../store/alerting/escalation-policies.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import { insertJobs } from '../../store/evaluation/evaluation.ts'
import { lockMailSystemAgainstDeletion } from '../../store/monitors/mail-systems.ts'
import { findMonitor, type MonitorRow } from '../../store/monitors/monitor-rows.ts'
import {
  assignedProbes,
  type IdentifiedMonitor,
  lockMonitorForChange,
} from '../../store/monitors/monitors.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import { takeMonitorIdentifiers } from '../access/identifiers.ts'
import { levelOf, requireWithinQuota } from '../access/known-customer.ts'
import { withinSystemLimit } from '../access/limits.ts'
import { takeTeamPolicy } from '../access/team.ts'
import { type Actor, audit, auditAll, type ById, customerOf, type Tx } from '../actor.ts'
import { type FieldError, fieldError, found, RequestError } from '../errors.ts'
import { showTarget, type TakenTarget, takeTarget } from './login.ts'
import {
  beyondLevel,
  contradictions,
  type Described,
  describeMonitor,
  type MonitorRequest,
} from './monitor-rules.ts'
import { type Settled, settle, settleOne, wishAfter, wishWithPreset } from './wishes.ts'
import { type Attached, auditNew, finishWrites, writeChanges, writeNew } from './write.ts'

export async function createMonitor(
  tx: Tx,
  actor: Actor,
  {
    customer_id: named,
    team_policy_id: teamPolicy,
    external_id = null,
    labels = {},
    ...given
  }: Static<typeof NewMonitor>,
): Promise<MonitorRow> {
  const customer_id = customerOf(actor, named)
  const prepared = await prepareMonitor(tx, customer_id, given)
  const blank = { ...noIdentifiers, customer_id }
  const identifiers = await takeMonitorIdentifiers(tx.sql, actor, blank, { external_id, labels })
  const team_policy_id = await takeTeamPolicy(tx.sql, actor, null, teamPolicy)
  const [added] = await withinSystemLimit(tx, customer_id, prepared.monitor.mail_system_id, () =>
    addMonitors(tx, customer_id, [prepared], { ...identifiers, team_policy_id }),
  )
  const { monitor, warnings } = found(added, 'monitor')
  await auditNew(tx, actor, [{ ...monitor, external_id, labels, team_policy_id }])
  return { ...(await knownMonitor(tx.sql, customer_id, monitor.id)), sharing: warnings() }
}

export async function validateMonitor(
  tx: Tx,
  actor: Actor,
  request: Static<typeof NewMonitor>,
): Promise<null> {
  await prepareMonitor(tx, customerOf(actor, request.customer_id), request)
  return null
}

type Change = ById & Omit<Static<typeof MonitorChange>, 'same_login_ids'>

/** `others` are changed with it. */
export async function changeMonitor(
  tx: Tx,
  actor: Actor,
  change: Change,
  others: readonly Change[] = [],
): Promise<MonitorRow> {
  const { written, warnings } = await editMonitor(tx, actor, change)
  for (const other of others) written.push(...(await editMonitor(tx, actor, other)).written)
  await finishWrites(tx, written)
  return { ...(await knownMonitor(tx.sql, actor.customer_id, change.id)), sharing: warnings() }
}

async function editMonitor(tx: Tx, actor: Actor, { id, team_policy_id, ...asked }: Change) {
  const { sql } = tx
  const before = await monitorForChange(sql, actor.customer_id, id)
  const { customer_id } = before
  if ((asked.kind ?? before.kind) !== before.kind)
    throw fieldError('kind', 'cannot be changed: create a monitor of that type, and delete this one')
  const given = asked.target ?? showTarget(before.target)
  const taken = takeTarget(before.kind, given, () => uuidv7(tx.runtime), before.target)
  const identifiers = await takeMonitorIdentifiers(sql, actor, before, asked)
  const level = await levelOf(sql, customer_id)
  const replaced = mayBeEcho(asked) ? await readReplacedSettings(sql, id) : []
  const wish = wishAfter(before, level, withoutStaleEcho(asked, before, replaced))
  const edited = { ...before, ...withoutWish(asked), ...identifiers, target: taken.target, wish }
  await checkMonitor(tx, { ...edited, level, before: before.wish }, taken.errors)
  edited.team_policy_id = await takeTeamPolicy(sql, actor, before.team_policy_id, team_policy_id)
  const { monitor: after, warnings } = await settleOne(tx, { monitor: edited, level, before })
  const logged = { ...asked, ...(team_policy_id !== undefined && { team_policy_id }) }
  const written = await writeChanges(tx, actor, [{ before, after, secret: taken.secret, logged }])
  return { written, warnings }
}

export async function applyPreset(
  tx: Tx,
  actor: Actor,
  { preset, reset_timings, monitor_ids }: Static<typeof PresetChange>,
): Promise<{ changed: number }> {
  const wanted = []
  // Lock in a fixed order, so that two requests cannot deadlock.
  for (const id of [...new Set(monitor_ids)].toSorted()) {
    const before = await monitorForChange(tx.sql, actor.customer_id, id)
    const wish = wishWithPreset(before, preset, reset_timings)
    if (!isDeepStrictEqual(wish, before.wish))
      wanted.push({ before, monitor: { ...before, wish }, level: await levelOf(tx.sql, before.customer_id) })
  }
  const settled = await settle(tx, wanted)
  const changes = wanted.map(({ before }, index) => ({
    before,
    after: found(settled[index], 'monitor').monitor,
    logged: { preset, reset_timings },
  }))
  await finishWrites(tx, await writeChanges(tx, actor, changes))
  const changed = changes.filter(
    ({ before, after }) => !isDeepStrictEqual(derivedOf(before), derivedOf(after)),
  )
  return { changed: changed.length }
}

export async function removeMonitor(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  await removeLockedMonitors(tx, actor, [await monitorForChange(tx.sql, actor.customer_id, id)])
}

export async function removeLockedMonitors(tx: Tx, actor: Actor, monitors: readonly IdentifiedMonitor[]) {
  await removeMonitors(tx, tx.sql, monitors, signatureOf(actor))
  const entries = monitors.map((subject) => ({ subject, detail: {} }))
  await auditAll(tx, actor, 'monitor.delete', entries)
}

/**
 * Asks every location for a test now, and those that have failed their trial, as far as the budget allows.
 */
export async function testMonitor(tx: Tx, actor: Actor, { id, customer_id, trials }: MonitorRow) {
  const probeIds = await assignedProbes(tx.sql, customer_id, id)
  if (probeIds.length === 0)
    throw new MailscoutError(
      'CONFLICT',
      'No probe has been assigned to this monitor yet: wait, or add a probe',
    )
  const onTrial = trials.flatMap(({ probe_id, state }) => (state === 'no_room' ? [] : probe_id))
  const wanted = [...new Set([...probeIds, ...onTrial])].map((probe_id) => ({
    id: uuidv7(tx.runtime),
    probe_id,
    customer_id,
    monitor_id: id,
  }))
  const requested = await insertJobs(tx.sql, wanted, 'test_now', jobStartMsMax)
  if (requested.length === 0)
    throw new MailscoutError(
      'CONFLICT',
      'The rest of the daily budget is kept for incidents: wait for a scheduled test, or raise the budget',
    )
  const jobs = requested.map(({ id, probe_id }) => ({ id, probe_id }))
  for (const { probe_id } of jobs) await announce(tx.sql, 'probe', { probe_id })
  await audit(tx, actor, 'monitor.test', { id, customer_id }, { jobs })
  return { jobs }
}

export function requireUnpaused({ pause }: MonitorRow): void {
  if (pause === null) return
  const cause = pause.with_suspension
    ? 'Its customer is suspended'
    : 'This monitor is paused: resume it first'
  throw new MailscoutError('CONFLICT', cause)
}

/** Throws if the request is invalid or exceeds the service level. */
export async function prepareMonitor(
  tx: Tx,
  customer_id: string,
  { target, ...request }: NewMonitorRequest,
): Promise<PreparedMonitor> {
  const { sql, runtime } = tx
  const taken = takeTarget(request.kind, target, () => uuidv7(runtime))
  const level = await levelOf(sql, customer_id)
  const { escalation_policy_id = await findOnlyPolicyId(sql, customer_id) } = request
  const monitor = describeMonitor({ ...request, escalation_policy_id, target: taken.target })
  await checkMonitor(tx, { ...monitor, customer_id, level }, taken.errors)
  return { monitor, taken }
}

/** Adds monitors returned by `prepareMonitor`. */
export async function addMonitors(
  tx: Tx,
  customer_id: string,
  prepared: readonly PreparedMonitor[],
  attached: Attached = noIdentifiers,
): Promise<Settled<Described & MonitorKey>[]> {
  const level = await levelOf(tx.sql, customer_id)
  const settled = await settle(
    tx,
    prepared.map(({ monitor }) => ({ monitor: { ...monitor, id: uuidv7(tx.runtime), customer_id }, level })),
  )
  await writeNew(
    tx,
    settled.map(({ monitor }, index) => ({
      monitor: { ...monitor, ...attached },
      secret: prepared[index]?.taken.secret,
    })),
  )
  await requireWithinQuota(tx.sql, customer_id)
  await finishWrites(
    tx,
    settled.map(({ monitor: { id } }) => ({ id, customer_id })),
  )
  return settled
}

export const knownMonitor = async (sql: Sql, whose: Whose, id: string): Promise<MonitorRow> =>
  found(await findMonitor(sql, whose, id), 'monitor')

export const monitorForChange = async (sql: Sql, whose: Whose, id: string) =>
  found(await lockMonitorForChange(sql, whose, id), 'monitor')

/** The monitor as requested. Its target may contain a password. */
export type NewMonitorRequest = Omit<MonitorRequest, 'target'> & { target: ApiTarget }
export type PreparedMonitor = { monitor: Described; taken: TakenTarget }

async function checkMonitor(
  { sql, settings }: Tx,
  {
    customer_id: customerId,
    level,
    before,
    ...monitor
  }: Described & { customer_id: string; level: ServiceLevel; before?: Wish },
  errorsOfLogin: FieldError[],
): Promise<void> {
  const errors = [...contradictions(monitor, level, before), ...errorsOfLogin]
  if (testsForwardMailbox(monitor, settings.forwardMailbox))
    errors.push({
      field: 'target.address',
      message: "is Mailscout's forward mailbox: enter the address in your own domain that forwards to it",
    })
  const policyId = monitor.escalation_policy_id
  if (policyId !== null && !(await lockEscalationPolicy(sql, customerId, policyId)))
    errors.push({ field: 'escalation_policy_id', message: 'is not an escalation policy of this customer' })
  const systemId = monitor.mail_system_id
  if (systemId !== null && !(await lockMailSystemAgainstDeletion(sql, customerId, systemId)))
    errors.push({ field: 'mail_system_id', message: 'is not a mail system of this customer' })
  if (errors.length > 0) throw new RequestError(errors)
  const beyond = beyondLevel(monitor.wish, level, before)
  if (beyond.length > 0) throw new RequestError(beyond, 'SERVICE_LEVEL_EXCEEDED')
}
