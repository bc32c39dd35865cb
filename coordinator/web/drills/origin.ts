/** Links from a drill to what it was started from. */
import { teamId } from '../../core/access/team.ts'
import type { Drill, DrillSummary } from '../api/resources.ts'
import { type Drilled, withQuery } from '../links.ts'

type Origin = Pick<DrillSummary, 'customer_id' | 'escalation_policy_id'>

export const policyHrefOf = ({ customer_id, escalation_policy_id }: Origin): string =>
  withQuery(`#/escalation-policies/${escalation_policy_id}`, {
    customer: customer_id === teamId ? teamId : undefined,
  })

export const drilledBy = ({ customer_id, escalation_policy_id, monitor_id, has_monitor }: Drill): Drilled =>
  monitor_id === null || !has_monitor
    ? { policy: escalation_policy_id }
    : { monitor: monitor_id, owner: customer_id === teamId ? 'team' : undefined }
