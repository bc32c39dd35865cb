import { NewPolicy, Policy, PolicyChange } from '../../contract/alerting/escalation-policies.ts'
import { emailOnlyNotice } from '../../core/alerting/email-only.ts'
import { smallSizes } from '../../flow/small-work.ts'
import { changePolicy, createPolicy, removePolicy } from '../../manage/alerting/escalation-policies.ts'
import {
  findEscalationPolicy,
  listEscalationPolicies,
  type ShownPolicyRow,
} from '../../store/alerting/escalation-policies.ts'
import type { ApiServer, RouteContext } from '../context.ts'
import { withEtag } from '../etag.ts'
import { resourceRoutes } from '../resource.ts'

/** Part of the description of every route that changes who is alerted. */
export const appliesAtOnce =
  'In an open, unacknowledged incident, anyone whose step is already due after the change is alerted now.'

export function registerEscalationPolicies(app: ApiServer, context: RouteContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'escalation-policies',
    name: 'escalation policy',
    plural: 'escalation policies',
    Shown: Policy,
    stored: { table: 'escalation_policies', find: findEscalationPolicy },
    view:
      () =>
      ({ reach, ...row }: ShownPolicyRow) =>
        withEtag(PolicyChange, { ...row, notice: emailOnlyNotice(reach) }),
  })
  routes.list(
    { summary: 'List escalation policies', heavy: true, smallUpTo: smallSizes.policies },
    listEscalationPolicies,
  )
  routes.show({ summary: 'Show an escalation policy' }, findEscalationPolicy)
  const description = 'It alerts nobody until a monitor uses it as its `escalation_policy_id`.'
  routes.create({ summary: 'Create an escalation policy', description, body: NewPolicy }, createPolicy)
  routes.change(
    {
      summary: 'Change an escalation policy',
      description: `\`steps\` replaces all steps. ${appliesAtOnce}`,
      body: PolicyChange,
    },
    changePolicy,
  )
  routes.remove(
    { summary: 'Delete an escalation policy', description: 'Rejected while monitors use it.' },
    removePolicy,
  )
}
