/** The daily budget of an outgoing monitor. For a new monitor, the form proposes one. */
import { useEffect, useRef } from 'preact/hooks'
import type { Kind } from '../../../../common/monitor-types/kinds.ts'
import { proposedBudget } from '../../../core/monitors/quotas/sending-quota.ts'
import { apiUrl } from '../../api/routes.ts'
import { Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { useDebounced, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { targetQuery } from './target-query.ts'

type Props = { kind: Kind; customerId: string }

/** The schema's example is null, which would show as a placeholder. */
export function BudgetField() {
  return (
    <Field
      name="daily_budget"
      node={{ type: 'integer' }}
      placeholder="No limit"
      hint="The most test messages a day, such as 50 on a free plan. It sets the interval"
    />
  )
}

/** The proposal follows the host until the user changes it. */
export function ProposedBudget({ kind, customerId }: Props) {
  const { api } = useSession()
  const { values, set } = useForm()
  const { host } = targetQuery(values.target)
  const path = apiUrl('/monitors/preview', { kind, host, customer_id: customerId })
  const settled = useDebounced(path, 200)
  const [loading] = useLoad(async () => ({ path: settled, preview: await api.get(settled) }), settled)
  // Only the coordinator knows the other monitors, but the form may be sent before it has answered.
  const answer = loading.state === 'ready' && loading.value.path === path ? loading.value.preview : undefined
  const proposed = answer?.sending?.proposed_budget ?? proposedBudget(host, [])
  const filledIn = useRef<number | undefined>(undefined)
  useEffect(() => {
    if (values.daily_budget !== filledIn.current) return
    filledIn.current = proposed
    set('daily_budget', proposed)
  }, [proposed])
  return <BudgetField />
}
