/** The maximum time to alert of settings that are not saved yet. Both previews of the API use it. */

import { overdueSOf } from '../../core/monitors/reply-history.ts'
import type { Derived } from '../../core/monitors/settings/wish.ts'
import { contractS, type Reach } from '../../core/monitors/time-to-alert/time-to-alert.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readReplyHistories } from '../../store/monitors/follow-ups.ts'
import { stepsOfPolicies, stepsOfTeam } from '../../store/monitors/time-to-alert.ts'

/** `id` is null for a new monitor. */
export type MonitorDraft = Derived & {
  relayed: boolean
  daily_budget: number | null
  escalation_policy_id: string | null
  id: string | null
  customer_id: string
  effective_team_policy_id: string | null
}

/** In the order of the drafts. `steps` are those of the customer's policy, or else of the team's. */
export async function expectedTimesToAlert(
  sql: Sql,
  drafts: readonly MonitorDraft[],
): Promise<{ detection_bound_s: number; steps: Reach }[]> {
  const ownSteps = await stepsOfPolicies(sql, drafts)
  const teamSteps = await stepsOfTeam(sql, drafts)
  const keys = drafts.flatMap(({ id, customer_id, follow_up }) =>
    follow_up && id !== null ? { customer_id, monitor_id: id } : [],
  )
  const historyOf = keys.length > 0 ? await readReplyHistories(sql, keys) : null
  return drafts.map((draft) => {
    const { id, customer_id, follow_up, escalation_policy_id, effective_team_policy_id } = draft
    const steps =
      ownSteps.get(escalation_policy_id ?? '') ?? teamSteps.get(effective_team_policy_id ?? '') ?? null
    const history = follow_up && id !== null ? historyOf?.({ customer_id, monitor_id: id }) : undefined
    const overdue_s = follow_up ? overdueSOf(history ?? { scheduled: [], newest: [] }) : null
    return { detection_bound_s: contractS({ ...draft, overdue_s }, steps), steps }
  })
}
