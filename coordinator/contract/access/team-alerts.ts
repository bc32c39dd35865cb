import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { field, query, TeamPolicyId, Truth } from '../schemas.ts'

export const TeamAlertsAnswer = query({
  wanted: field(Truth, "Whether the on-call team is alerted about customers' outages", true),
})
export const TeamAlerts = Type.Object({
  team_policy_id: TeamPolicyId('The policy that the service levels were given; null if it is not wanted'),
})

nameSchemas({ TeamAlertsAnswer, TeamAlerts })
