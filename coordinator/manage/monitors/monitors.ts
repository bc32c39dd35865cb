import { isDeepStrictEqual } from 'node:util'
import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { jobStartMsMax } from '../../../common/limits.ts'
import { testsForwardMailbox } from '../../../common/monitor-types/forward-target.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { MonitorSettings, Preset } from '../../contract/monitors/monitor-settings.ts'
import { timingAfterEdit } from '../../contract/monitors/monitor-timing.ts'
import type { MonitorChange, NewMonitor, PresetChange } from '../../contract/monitors/monitors.ts'
import type { ApiTarget } from '../../contract/monitors/target.ts'
import { noIdentifiers } from '../../core/access/identifiers.ts'
import { signatureOf } from '../../core/access/signature.ts'
import type { ExistingLoad } from '../../core/monitors/quotas/quick-interval.ts'
import { removeMonitor as removeWithIncident } from '../../flow/monitors/remove-monitor.ts'
import { lockEscalationPolicy } from '../../store/alerting/escalation-policies.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import { insertJobs } from '../../store/evaluation/evaluation.ts'
import { lockMailSystemAgainstDeletion } from '../../store/monitors/mail-systems.ts'
import { findMonitor, type MonitorRow } from '../../store/monitors/monitor-rows.ts'
import { assignedProbes, lockMonitorForChange } from '../../store/monitors/monitors.ts'
import { takeMonitorIdentifiers } from '../access/identifiers.ts'
import { levelOf, requireWithinQuota } from '../access/known-customer.ts'
import { withinSystemLimit } from '../access/limits.ts'
import { takeTeamPolicy } from '../access/team.ts'
import { type Actor, audit, type ById, customerOf, type Tx } from '../actor.ts'
import { type FieldError, fieldError, found, RequestError } from '../errors.ts'
import { showTarget, type TakenTarget, takeTarget } from './login.ts'
import { beyondLevel, completeMonitor, contradictions, type MonitorRequest } from './monitor-rules.ts'
import { type Draft, presetSettings, presetWithDefaults, withPreset } from './presets.ts'
import { type Attached, auditNew, finishWrites, writeChange, writeNew } from './write.ts'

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
  const [settings = given] = await withPresets(tx, customer_id, [given])
  const prepared = await prepareMonitor(tx, customer_id, settings)
  const blank = { ...noIdentifiers, customer_id }
  const identifiers = await takeMonitorIdentifiers(tx.sql, actor, blank, { external_id, labels })
  const team_policy_id = await takeTeamPolicy(tx.sql, actor, null, teamPolicy)
  const id = await withinSystemLimit(tx, customer_id, prepared.monitor.mail_system_id, () =>
    addMonitor(tx, customer_id, prepared, { ...identifiers, team_policy_id }),
  )
  await auditNew(tx, actor, { ...prepared.monitor, id, customer_id, external_id, labels, team_policy_id })
  return await knownMonitor(tx.sql, customer_id, id)
}

export async function changeMonitor(
  tx: Tx,
  actor: Actor,
  change: ById & Static<typeof MonitorChange>,
): Promise<MonitorRow> {
  await saveChange(tx, actor, change)
  return await knownMonitor(tx.sql, actor.customer_id, change.id)
}

async function saveChange(
  tx: Tx,
  actor: Actor,
  { id, team_policy_id, preset, ...asked }: ById & Static<typeof MonitorChange>,
): Promise<void> {
  const { sql } = tx
  const before = await monitorForChange(sql, actor.customer_id, id)
  const { customer_id } = before
  const [filled] = preset
    ? await presetSettings(tx, preset, [await draftOf(sql, { ...before, ...asked })])
    : []
  const change = withPreset(before, filled, asked)
  if ((change.kind ?? before.kind) !== before.kind)
    throw fieldError('kind', 'cannot be changed: create a monitor of that type, and delete this one')
  const given = change.target ?? showTarget(before.target)
  const taken = takeTarget(before.kind, given, () => uuidv7(tx.runtime), before.target)
  const identifiers = await takeMonitorIdentifiers(sql, actor, before, asked)
  const edited = { ...before, ...change, ...identifiers, target: taken.target }
  const after = timingAfterEdit(before, edited, await levelOf(sql, customer_id), asked)
  await checkMonitor(tx, customer_id, after, taken.errors)
  after.team_policy_id = await takeTeamPolicy(sql, actor, before.team_policy_id, team_policy_id)
  const logged = { ...change, ...(team_policy_id !== undefined && { team_policy_id }) }
  await finishWrites(tx, [await writeChange(tx, actor, { before, after, secret: taken.secret, logged })])
}

/** Changes the monitors together, so they share their sending limits evenly. Single changes would not. */
export async function applyPreset(
  tx: Tx,
  actor: Actor,
  { preset, reset_timings, monitor_ids }: Static<typeof PresetChange>,
  later?: ExistingLoad['later'],
): Promise<{ changed: number }> {
  const drafts: (Draft & ById)[] = []
  // Lock in a fixed order, so that two requests cannot deadlock.
  for (const id of [...new Set(monitor_ids)].toSorted())
    drafts.push(await draftOf(tx.sql, await monitorForChange(tx.sql, actor.customer_id, id)))
  const filled = await (reset_timings ? presetWithDefaults : presetSettings)(tx, preset, drafts, later)
  const changes = drafts
    .map(({ id, settings }, index) => ({ id, settings, change: filled[index] ?? {} }))
    .filter(({ settings, change }) => !isDeepStrictEqual(settings, { ...settings, ...change }))
  for (const { id, change } of changes) await saveChange(tx, actor, { ...change, id })
  return { changed: changes.length }
}

const draftOf = async (sql: Sql, settings: Draft['settings'] & ById & { customer_id: string }) => ({
  id: settings.id,
  customer_id: settings.customer_id,
  settings,
  level: await levelOf(sql, settings.customer_id),
})

/** Expands the presets of new monitors into settings. Explicit settings take precedence. */
export async function withPresets<T extends NewMonitorRequest & { preset?: Preset }>(
  tx: Tx,
  customer_id: string,
  requests: readonly T[],
): Promise<Omit<T, 'preset'>[]> {
  // A new monitor is Classic by default.
  const quick = requests.filter(({ preset }) => preset === 'quick')
  const level = quick.length === 0 ? undefined : await levelOf(tx.sql, customer_id)
  const filled =
    level &&
    (await presetSettings(
      tx,
      'quick',
      quick.map((settings) => ({ id: null, customer_id, level, settings })),
    ))
  return requests.map((request) => {
    const { preset: _, ...given } = request
    return { ...filled?.[quick.indexOf(request)], ...given }
  })
}

export async function removeMonitor(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const monitor = await monitorForChange(tx.sql, actor.customer_id, id)
  await removeWithIncident(tx, tx.sql, monitor, signatureOf(actor))
  await audit(tx, actor, 'monitor.delete', monitor)
}

/** Asks every location for a test now, as far as the daily budget allows. */
export async function testMonitor(tx: Tx, actor: Actor, { id, customer_id }: MonitorRow) {
  const probeIds = await assignedProbes(tx.sql, customer_id, id)
  if (probeIds.length === 0)
    throw new MailscoutError(
      'CONFLICT',
      'No probe has been assigned to this monitor yet: wait, or add a probe',
    )
  const wanted = probeIds.map((probe_id) => ({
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

/** Throws if the settings are invalid or exceed the service level. */
export async function prepareMonitor(
  tx: Tx,
  customer_id: string,
  { target, ...settings }: NewMonitorRequest,
): Promise<PreparedMonitor> {
  const { sql, runtime } = tx
  const taken = takeTarget(settings.kind, target, () => uuidv7(runtime))
  const monitor = completeMonitor({ ...settings, target: taken.target }, await levelOf(sql, customer_id))
  await checkMonitor(tx, customer_id, monitor, taken.errors)
  return { monitor, taken }
}

/** Adds a monitor returned by `prepareMonitor`, and returns its id. */
export async function addMonitor(
  tx: Tx,
  customer_id: string,
  { monitor, taken }: PreparedMonitor,
  attached: Attached = noIdentifiers,
): Promise<string> {
  const key = { id: uuidv7(tx.runtime), customer_id }
  await writeNew(tx, [{ monitor: { ...monitor, ...attached, ...key }, secret: taken.secret }])
  await requireWithinQuota(tx.sql, customer_id)
  await finishWrites(tx, [key])
  return key.id
}

export const knownMonitor = async (sql: Sql, whose: Whose, id: string): Promise<MonitorRow> =>
  found(await findMonitor(sql, whose, id), 'monitor')

export const monitorForChange = async (sql: Sql, whose: Whose, id: string) =>
  found(await lockMonitorForChange(sql, whose, id), 'monitor')

/** The monitor as requested. Its target may contain a password. */
export type NewMonitorRequest = Omit<MonitorRequest, 'target'> & { target: ApiTarget }
export type PreparedMonitor = { monitor: MonitorSettings; taken: TakenTarget }

async function checkMonitor(
  { sql, settings }: Tx,
  customerId: string,
  monitor: MonitorSettings,
  errorsOfLogin: FieldError[],
): Promise<void> {
  const errors = [...contradictions(monitor), ...errorsOfLogin]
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
  const beyond = beyondLevel(monitor, await levelOf(sql, customerId))
  if (beyond.length > 0) throw new RequestError(beyond, 'SERVICE_LEVEL_EXCEEDED')
}
