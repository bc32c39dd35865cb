/** A contact or a schedule gets no alerts until a policy names it, which is easily overlooked. */

import { teamId } from '../../../core/access/team.ts'
import { targetIdsOf } from '../../../core/alerting/escalation.ts'
import { withQuery } from '../../links.ts'
import { StateShape } from '../../parts/mark.tsx'
import { useAll } from '../../state/lists.ts'

type Props = { item: { id: string; name: string; customer_id: string } }

export function UnusedNotice({ item: { id, name, customer_id } }: Props) {
  const [policies] = useAll('/escalation-policies', customer_id)
  const [schedules] = useAll('/schedules', customer_id)
  if (policies.state !== 'ready' || schedules.state !== 'ready') return null
  const through = schedules.value.filter(
    ({ contact_ids, overrides }) =>
      contact_ids.includes(id) || overrides.some(({ contact_id }) => contact_id === id),
  )
  const ids = [id, ...through.map((schedule) => schedule.id)]
  if (policies.value.some(({ steps }) => steps.flatMap(targetIdsOf).some((one) => ids.includes(one))))
    return null
  const [only, other] = policies.value
  const path = only === undefined ? '/new' : other === undefined ? `/${only.id}` : ''
  const href =
    customer_id === teamId && path === ''
      ? '#/team'
      : withQuery(`#/escalation-policies${path}`, { customer: customer_id })
  return (
    <p class="notice tone-warn" role="note">
      <StateShape shape="alert" />
      <span>
        No alerts go to {name} yet. <a href={href}>Add {name} to a step of an escalation policy</a>.
      </span>
    </p>
  )
}
