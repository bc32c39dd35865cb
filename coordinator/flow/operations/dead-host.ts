/** Keeps the dead-host alerts scheduled, and cancels those that are no longer wanted. */
import { hostname } from 'node:os'
import { isDeepStrictEqual } from 'node:util'
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { Destination } from '../../channels/channel.ts'
import type { LiveSettings, OperatorDestination } from '../../channels/live-settings.ts'
import { cancel, readAllowance, schedule } from '../../channels/ntfy/scheduled.ts'
import { teamId } from '../../core/access/team.ts'
import { deadHostText } from '../../core/notifications/dead-host-text.ts'
import {
  afterAttempt,
  beforeAttempt,
  type DeadHostOutcome,
  hasFired,
  intervalOf,
  isAllowanceShort,
  mayBeHeld,
  nextStep,
  onePerServer,
} from '../../core/operations/dead-host.ts'
import type { InstallationSettings } from '../../settings/installation-settings.ts'
import { onlyTimeZone } from '../../store/access/customers.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { replaceSecret } from '../../store/monitors/secrets.ts'
import { problemsOfOperator } from '../../store/notifications/destinations.ts'
import {
  addDeadHostAlert,
  bringForward,
  type DeadHostRow,
  forgetDeadHostAlerts,
  hasJustPushed,
  hasReportedAbsence,
  listDeadHostAlerts,
  lockDeadHostAlerts,
  saveDeadHostAlert,
} from '../../store/operations/dead-host.ts'
import { inTransaction, type Transaction } from '../context.ts'
import { operatorsOf } from '../notifications/operators.ts'
import type { ChannelContext } from '../notifications/read-destination.ts'
import { writeNotifications } from '../notifications/write-notifications.ts'
import type { Job } from '../queues/jobs.ts'

/** `canAlert`: this coordinator could send alerts now. */
export type DeadHostOptions = { delayMs: number; canAlert(): boolean }
type Context = ChannelContext & DeadHostOptions & { settings: InstallationSettings; signal: AbortSignal }
type Attempt = { step: 'postpone' | 'cancel'; to: Destination; before: DeadHostRow; claimed: DeadHostRow }

export function deadHostJob(context: Context): Job {
  const { database, settings, runtime, delayMs } = context
  let lookDueMs = Number.NEGATIVE_INFINITY
  return {
    name: 'postponing the dead-host alert',
    everyMs: Math.min(5 * secondMs, intervalOf(delayMs) / 4),
    async run() {
      if (runtime.monotonicMs() >= lookDueMs) {
        lookDueMs = runtime.monotonicMs() + minuteMs
        await watchAllowance(context)
      }
      const { missing, steps } = await plan(context, database.system)
      if (missing.length + steps.length === 0) return
      // Another coordinator may have acted on a change that this one has yet to hear of.
      await settings.load(database.system)
      const attempts = await database.system.begin((sql) => claim(context, sql))
      await Promise.all(attempts.map((attempt) => carryOut(context, attempt)))
    },
  }
}

/** A large outage can use up the day's messages between two postponements, and cancelling needs one. */
async function watchAllowance({ database, settings, runtime, signal }: Context): Promise<void> {
  const wanted = await deadHostDestinations(database.system, settings)
  if (wanted.length === 0 || !(await hasJustPushed(database.system))) return
  for (const { address, destination } of wanted) {
    const allowance = await readAllowance(destination, { runtime, network: settings.network, signal })
    if (allowance !== null && isAllowanceShort(allowance)) await bringForward(database.system, address)
  }
}

/** The operator's destinations that are to have a dead-host alert. */
export async function deadHostDestinations(sql: Sql, settings: LiveSettings): Promise<OperatorDestination[]> {
  const topics = settings.operator.filter(({ destination }) => destination.kind === 'ntfy')
  if (topics.length === 0 || settings.declinesDeadHostAlert) return []
  const problems = await problemsOfOperator(sql)
  const enabled = topics.filter(({ address }) => !problems.get(address)?.disabled_reason)
  return onePerServer(enabled.map((one) => ({ ...one, server: new URL(one.destination.address).host })))
}

/** Without its login. A new password must replace the old one, with which nothing could be cancelled. */
function placeOf({ address }: Destination): string {
  const { origin, pathname } = new URL(address)
  return origin + pathname
}

async function plan({ settings, secretKeys, delayMs, canAlert }: Context, sql: Sql) {
  const rows = await listDeadHostAlerts(sql)
  const wanted = await deadHostDestinations(sql, settings)
  const timing = { nowMs: await databaseNowMs(sql), delayMs }
  const missing = new Map(wanted.map((one) => [placeOf(one.destination), one]))
  const steps = rows.flatMap((row) => {
    const keys = secretKeys()
    // A lost key makes this job fail only while there is something to cancel.
    const isLost = !keys.ids.includes(row.key_id) && !mayBeHeld(row, timing.nowMs)
    const stored: Destination | null = isLost ? null : JSON.parse(keys.decrypt(row))
    const current = stored && !hasFired(row, timing.nowMs) ? missing.get(placeOf(stored)) : undefined
    if (current) missing.delete(placeOf(current.destination))
    const hasNewLogin = current !== undefined && !isDeepStrictEqual(current.destination, stored)
    const step = nextStep(row, { isWanted: current !== undefined, hasNewLogin, canAlert: canAlert() }, timing)
    const to = current?.destination ?? stored
    return step === null ? [] : { step, to, row: { ...row, address: current?.address ?? row.address } }
  })
  const silentSince = (address: string) => {
    const fired = rows.findLast((row) => row.address === address && hasFired(row, timing.nowMs))
    return fired?.due_at ? fired.due_at - delayMs : null
  }
  const successors = [...missing.values()].map((one) => ({ ...one, silent_since: silentSince(one.address) }))
  return { missing: successors, steps, timing }
}

/** Commits before any request is made, so that a crash leaves no message of which the database is unaware. */
async function claim(context: Context, sql: Sql): Promise<Attempt[]> {
  const seal = (id: string, to: Destination) =>
    context.secretKeys().encrypt({ customer_id: teamId, id }, JSON.stringify(to))
  await lockDeadHostAlerts(sql)
  for (const one of (await plan(context, sql)).missing)
    await addDeadHostAlert(sql, one, seal(uuidv7(context.runtime), one.destination))
  const { steps, timing } = await plan(context, sql)
  const attempts: Attempt[] = []
  for (const { step, to, row } of steps) {
    if (step === 'forget' || to === null) {
      await forgetDeadHostAlerts(sql, [row])
      continue
    }
    const claimed = { ...row, ...beforeAttempt(row, step, timing) }
    await replaceSecret(sql, seal(row.id, to))
    await saveDeadHostAlert(sql, claimed)
    attempts.push({ step, to, before: row, claimed })
  }
  return attempts
}

async function carryOut(context: Context, attempt: Attempt): Promise<void> {
  const { database, logger, delayMs } = context
  const { step, before, claimed } = attempt
  const outcome = await request(context, attempt)
  const nowMs = await database.nowMs()
  const row = { ...claimed, ...afterAttempt(before, claimed, outcome, { nowMs, delayMs }) }
  await inTransaction(context, async (tx) => {
    const isHeard = outcome.effect === 'scheduled'
    if (isHeard) await endSilence(tx, row, nowMs)
    await saveDeadHostAlert(tx.sql, isHeard ? { ...row, silent_since: null } : row)
  })
  const { problem } = outcome
  if (problem !== null && problem !== before.problem)
    logger.warn({ address: before.address, problem }, `could not ${step} the dead-host alert`)
}

/** A host that had only lost its network was never absent, so nothing else takes the alarm back. */
async function endSilence(tx: Transaction, { address, silent_since }: DeadHostRow, until_ms: number) {
  if (silent_since === null || (await hasReportedAbsence(tx.sql, silent_since))) return
  const alert = { type: 'self_up', host: hostname(), since_ms: silent_since, until_ms } as const
  const to = operatorsOf(tx).filter((one) => one.address === address)
  await writeNotifications(tx, { customer_id: null, id: null }, { kind: 'absence', alert }, to)
}

async function request(context: Context, { step, to, before }: Attempt): Promise<DeadHostOutcome> {
  const { database, runtime, settings, signal, delayMs } = context
  const { id } = before
  const way = { runtime, network: settings.network, signal }
  if (step === 'cancel') return await cancel(to, id, way)
  const allowance = await readAllowance(to, way)
  const nowMs = await database.nowMs()
  if (allowance !== null && isAllowanceShort(allowance)) {
    const effect = mayBeHeld(before, nowMs) ? (await cancel(to, id, way)).effect : 'none'
    return { effect: effect === 'cancelled' ? effect : 'none', problem: 'allowance' }
  }
  const text = deadHostText(
    hostname(),
    { nowMs, delayMs },
    (await onlyTimeZone(database.system)) ?? undefined,
  )
  return await schedule(to, { id, delayMs, ...text }, way)
}
