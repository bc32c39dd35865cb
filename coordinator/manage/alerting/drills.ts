/** Plans, starts and ends drills. */

import { formatDuration } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import type { NewDrill as Wanted } from '../../contract/alerting/drills.ts'
import { personOf } from '../../core/access/signature.ts'
import { teamId } from '../../core/access/team.ts'
import { drillLengthMs, drillSubject, paidMessagesIn, plannedMessages } from '../../core/alerting/drill.ts'
import { type DrillRefusal, drillLimits, drillRefusal } from '../../core/alerting/drill-limits.ts'
import { targetIdsOf } from '../../core/alerting/escalation.ts'
import type { LadderAlert } from '../../core/alerting/ladder.ts'
import { Recipients } from '../../core/alerting/recipients.ts'
import { drillCodeOf } from '../../core/incidents/code.ts'
import { isConsole } from '../../core/notifications/sms/delivery.ts'
import { endDrill } from '../../flow/alerting/drills.ts'
import { readPeople } from '../../flow/alerting/people.ts'
import { readSuspension } from '../../store/access/suspension.ts'
import {
  type DrillRow,
  findDrill,
  findPoliciesOfMonitor,
  insertDrill,
  listRecentDrills,
  lockDrills,
  type NewDrill,
} from '../../store/alerting/drills.ts'
import { findEscalationPolicy } from '../../store/alerting/escalation-policies.ts'
import { openEscalation } from '../../store/alerting/reviews.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { smsLeftForTests } from '../../store/notifications/sms-allowance.ts'
import { type Actor, audit, type Tx } from '../actor.ts'
import { fieldError, found } from '../errors.ts'

export type DrillPlan = { drill: NewDrill; silent_steps: number[]; messages: LadderAlert[] }

/** Changes nothing. */
export async function planDrill({ sql, runtime }: Tx, actor: Actor, wanted: Wanted): Promise<DrillPlan> {
  const { policy, name } = await findDrilled(sql, actor, wanted)
  const { customer_id } = policy
  const max_wait_s = wanted.max_wait_s ?? null
  const lengthMs = drillLengthMs(policy, max_wait_s)
  if (lengthMs > drillLimits.lengthMs)
    throw fieldError(
      'max_wait_s',
      `must be set, or lower: the drill would last over ${formatDuration(drillLimits.lengthMs)}`,
    )
  refuseAbove(policy.steps.flatMap(targetIdsOf).length)
  const [people, now_ms] = await Promise.all([readPeople(sql, customer_id, [policy]), databaseNowMs(sql)])
  const methods = policy.steps.map(new Recipients({ ...people, now_ms }).methodsOf)
  refuseAbove(methods.flat().length)
  const id = uuidv7(runtime)
  const drill = {
    id,
    customer_id,
    escalation_policy_id: policy.id,
    monitor_id: wanted.monitor_id ?? null,
    name,
    code: drillCodeOf(id),
    max_wait_s,
    started_ms: now_ms,
    started_by: actor.name,
    started_by_staff: actor.customer_id === null,
    ends_ms: now_ms + lengthMs,
    ending: null,
  }
  const facts = { ...people, now_ms, is_team: customer_id === teamId }
  const messages = plannedMessages(drillSubject(drill, policy, now_ms), facts)
  // Steps that are due together share a person's message, and somebody may come on call before a later one.
  const silent_steps = methods.flatMap(({ length }, step) =>
    length > 0 || messages.some((message) => message.step === step) ? [] : step,
  )
  return { drill: { ...drill, ...paidMessagesIn(messages) }, silent_steps, messages }
}

function refuseAbove(destinations: number): void {
  if (destinations <= drillLimits.destinations) return
  throw new MailscoutError(
    'CONFLICT',
    `A drill goes to at most ${drillLimits.destinations} destinations, and this policy's steps have more`,
  )
}

async function findDrilled(sql: Sql, actor: Actor, wanted: Wanted) {
  const { escalation_policy_id, monitor_id, owner } = wanted
  const whose = actor.customer_id
  if (owner === 'team' && whose !== null)
    throw new MailscoutError('FORBIDDEN', "Only an operator can drill the operator's team", {
      field: 'owner',
    })
  const policyWith = async (id: string) =>
    found(await findEscalationPolicy(sql, whose, id), 'escalation policy')
  if (escalation_policy_id !== undefined) {
    if (monitor_id !== undefined) throw fieldError('monitor_id', 'cannot be given with escalation_policy_id')
    if (owner !== undefined) throw fieldError('owner', 'applies only to monitor_id')
    const policy = await policyWith(escalation_policy_id)
    return { policy, name: policy.name }
  }
  if (monitor_id === undefined) throw fieldError('escalation_policy_id', 'or monitor_id is required')
  const { name, ...ids } = found(await findPoliciesOfMonitor(sql, whose, monitor_id), 'monitor')
  const id = owner === undefined ? (ids.customer ?? (whose === null ? ids.team : null)) : ids[owner]
  if (id === null)
    throw fieldError('monitor_id', `has no ${owner === 'team' ? 'team' : 'escalation'} policy`, 'CONFLICT')
  return { policy: await policyWith(id), name }
}

export async function refusalOf(tx: Tx, { drill, messages }: DrillPlan): Promise<DrillRefusal | null> {
  const { sql, settings, setup } = tx
  // In the demo, a printed SMS counts as sent.
  const lacksGateway = settings.gateways.every(isConsole) && !setup?.isDemo
  const { customer_id } = drill
  const [suspension, earlier, sms_left] = await Promise.all([
    readSuspension(sql, customer_id),
    listRecentDrills(sql, customer_id),
    customer_id === teamId ? null : smsLeftForTests(sql, customer_id),
  ])
  return drillRefusal(drill, {
    earlier,
    sms_left,
    is_suspended: suspension !== undefined,
    channels: messages.map(({ channel }) => channel),
    unusable: [...channelsWithoutAccount(settings), ...(lacksGateway ? (['sms'] as const) : [])],
  })
}

export async function startDrill(tx: Tx, actor: Actor, wanted: Wanted): Promise<DrillRow | DrillRefusal> {
  const { sql } = tx
  const plan = await planDrill(tx, actor, wanted)
  const { id, customer_id, name, escalation_policy_id, max_wait_s, sms, calls } = plan.drill
  await lockDrills(sql, customer_id)
  const refusal = await refusalOf(tx, plan)
  if (refusal !== null) return refusal
  await insertDrill(sql, plan.drill, plan.messages, personOf(actor).id)
  await openEscalation(sql, { customer_id, id, monitor_id: null }, customer_id)
  await audit(tx, actor, 'drill.start', plan.drill, { name, escalation_policy_id, max_wait_s, sms, calls })
  return found(await findDrill(sql, null, id), 'drill')
}

const endings = { acknowledge: 'acknowledged', stop: 'stopped' } as const

export async function endDrillAs(tx: Tx, actor: Actor, id: string, verb: keyof typeof endings) {
  const find = async () => found(await findDrill(tx.sql, actor.customer_id, id), 'drill')
  const drill = await find()
  if (await endDrill(tx.sql, id, endings[verb], personOf(actor), actor.customer_id === null))
    await audit(tx, actor, `drill.${verb}`, drill)
  return await find()
}
