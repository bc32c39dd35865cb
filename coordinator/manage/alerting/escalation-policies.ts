import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { NewPolicy, PolicyChange } from '../../contract/alerting/escalation-policies.ts'
import type { PolicyStep } from '../../core/alerting/escalation.ts'
import { severeBySmsDefault } from '../../core/warnings/notify.ts'
import { usersOfTeamPolicy } from '../../store/access/team.ts'
import { lockContacts } from '../../store/alerting/contacts.ts'
import {
  deleteEscalationPolicy,
  type EscalationPolicyRow,
  findEscalationPolicy,
  insertEscalationPolicy,
  lockEscalationPolicyForChange,
  monitorIdsWithPolicy,
  monitorsWithPolicy,
  replaceEscalationPolicy,
  type ShownPolicyRow,
} from '../../store/alerting/escalation-policies.ts'
import { reviewAfterEdit } from '../../store/alerting/reviews.ts'
import { lockSchedules } from '../../store/alerting/schedules.ts'
import type { Sql } from '../../store/db/connection.ts'
import { requestReviewsOfOpen } from '../../store/warnings/reviews.ts'
import { takeExternalId } from '../access/identifiers.ts'
import { withinLimits } from '../access/limits.ts'
import { requireOwner } from '../access/team.ts'
import { type Actor, audit, type ById, customerOf, readLocked, type Tx } from '../actor.ts'
import { fieldError, found } from '../errors.ts'

export async function createPolicy(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewPolicy>,
): Promise<ShownPolicyRow> {
  const {
    name,
    repeat = 0,
    repeat_until_acknowledged = false,
    remind_after_s = null,
    warnings = 'free_channels',
    severe_warnings_by_sms = severeBySmsDefault(input),
    escalate_warnings = false,
  } = input
  const customer_id = customerOf(actor, input.customer_id)
  const steps = input.steps.map(asStored)
  const policy = {
    id: uuidv7(tx.runtime),
    customer_id,
    name,
    steps,
    repeat,
    repeat_until_acknowledged,
    remind_after_s,
    warnings,
    severe_warnings_by_sms,
    escalate_warnings,
    external_id: await takeExternalId(
      tx.sql,
      actor,
      'escalation_policies',
      { customer_id },
      input.external_id,
    ),
  }
  await requireOwner(tx.sql, customer_id)
  await checkSteps(tx.sql, customer_id, steps)
  await withinLimits(tx, policy, ['escalation_policies'], () => insertEscalationPolicy(tx.sql, policy))
  await audit(tx, actor, 'escalation_policy.create', policy, input)
  return found(await findEscalationPolicy(tx.sql, policy.customer_id, policy.id), 'escalation policy')
}

export async function changePolicy(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof PolicyChange>,
): Promise<ShownPolicyRow> {
  const { sql } = tx
  const before = await lockedPolicy(sql, actor, id)
  const external_id = await takeExternalId(sql, actor, 'escalation_policies', before, change.external_id)
  const policy = { ...before, ...change, external_id, steps: change.steps?.map(asStored) ?? before.steps }
  if (change.steps !== undefined) await checkSteps(sql, policy.customer_id, policy.steps)
  await replaceEscalationPolicy(sql, policy)
  const monitorIds = await monitorIdsWithPolicy(sql, policy.customer_id, id)
  await reviewAfterEdit(sql, policy.customer_id)
  await requestReviewsOfOpen(sql, monitorIds)
  await audit(tx, actor, 'escalation_policy.change', policy, change)
  return found(await findEscalationPolicy(tx.sql, policy.customer_id, policy.id), 'escalation policy')
}

export async function removePolicy(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const policy = await lockedPolicy(tx.sql, actor, id)
  const monitors = await monitorsWithPolicy(tx.sql, policy.customer_id, id)
  const ofTeam = await usersOfTeamPolicy(tx.sql, id)
  if (ofTeam.length > 0)
    throw new MailscoutError('CONFLICT', `This is the team policy of ${ofTeam.join(', ')}: change that first`)
  if (monitors.length > 0)
    throw new MailscoutError(
      'CONFLICT',
      `Monitors use this policy (${monitors.join(', ')}): give them another one first`,
    )
  await deleteEscalationPolicy(tx.sql, policy.customer_id, id)
  await audit(tx, actor, 'escalation_policy.delete', policy)
}

/** The lock also prevents monitors from being given a policy while it is being deleted. */
const lockedPolicy = (sql: Sql, actor: Actor, id: string): Promise<EscalationPolicyRow> =>
  readLocked(
    async () => found(await findEscalationPolicy(sql, actor.customer_id, id), 'escalation policy'),
    ({ customer_id }) => lockEscalationPolicyForChange(sql, customer_id, id),
  )

/** Omits an empty `schedule_ids`, because the API and exports show a step as it is stored. */
const asStored = ({
  after_s,
  contact_ids = [],
  schedule_ids = [],
}: Static<typeof NewPolicy>['steps'][number]): PolicyStep => ({
  after_s,
  contact_ids,
  ...(schedule_ids.length > 0 && { schedule_ids }),
})

/** Throws unless every contact and schedule belongs to this customer, and every contact has a method. */
async function checkSteps(sql: Sql, customerId: string, steps: PolicyStep[]): Promise<void> {
  const reachable = await lockContacts(sql, customerId, [
    ...new Set(steps.flatMap((step) => step.contact_ids)),
  ])
  const schedules = await lockSchedules(
    sql,
    customerId,
    steps.flatMap((step) => step.schedule_ids ?? []),
  )
  for (const [s, step] of steps.entries()) {
    if (step.contact_ids.length === 0 && step.schedule_ids === undefined)
      throw fieldError(`steps.${s}.contact_ids`, 'must not be empty')
    const unknown = (step.schedule_ids ?? []).findIndex((id) => !schedules.has(id))
    if (unknown >= 0)
      throw fieldError(`steps.${s}.schedule_ids.${unknown}`, 'is not a schedule of this customer')
    for (const [c, contactId] of step.contact_ids.entries()) {
      if (!reachable.has(contactId))
        throw fieldError(`steps.${s}.contact_ids.${c}`, 'is not a contact of this customer, or has no phone')
    }
  }
}
